package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.Since;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.testing.Clone;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;

/**
 * A release after this one, with the next feature level: this build with a few sources changed. At that level a request
 * for producer ids leads to a command that this release does not have and to a new component of one that it has, and
 * blocks of ids are decided by another rule. Trims have a new component too.
 */
public final class NextRelease {

    private static final String SOURCES = "src/main/java";

    /** The constant is compiled into the classes that name it. */
    private static final String NEWEST = "FeatureLevel.NEWEST";

    private static final String LEVEL = String.valueOf(FeatureLevel.NEWEST);
    private static final String NEXT = String.valueOf(FeatureLevel.NEWEST + 1);
    private static final String SINCE = "@" + Since.class.getName() + "(" + NEXT + ")";

    private static final String CORE = "io/takhin/daemon/core/";

    private final Map<Path, String> sources = new HashMap<>();

    private NextRelease() throws IOException {
        for (var module : Clone.modules()) {
            if (module.startsWith(Clone.file("takhin-daemon"))) {
                for (var file : Clone.sources(module.resolve(SOURCES))) {
                    var text = Files.readString(file);
                    if (text.contains(NEWEST)) {
                        sources.put(file, text);
                    }
                }
            }
        }
    }

    /** The command that runs its {@code takhin serve}; flags are to be added. The classes go to a directory. */
    public static List<String> serve(Path directory) throws IOException {
        changed().compile(directory);
        return JavaCommand.of(
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                ServeMain.class.getName(),
                "-Xmx384m");
    }

    /** The changes to the sources, not compiled yet. */
    static NextRelease changed() throws IOException {
        var release = new NextRelease();
        release.raiseLevel();
        release.addCommand();
        release.addComponentToTrims();
        release.allocateIdsSingly();
        return release;
    }

    private void raiseLevel() throws IOException {
        change(CORE + "FeatureLevel.java", "int NEWEST = " + LEVEL + ";", "int NEWEST = " + NEXT + ";");
    }

    /** Its writers forget to check the level, so only the leader's check keeps it from the nodes of this release. */
    private void addComponentToTrims() throws IOException {
        change(
                CORE + "replica/DataCommand.java",
                "record Trim(TopicId id, int partition, long beforeOffset) implements DataCommand {}",
                """
                record Trim(TopicId id, int partition, long beforeOffset, SINCE @Nullable String reason)
                        implements DataCommand {
                    public Trim(TopicId id, int partition, long beforeOffset) {
                        this(id, partition, beforeOffset, "asked");
                    }
                }
                """.replace("SINCE", SINCE));
    }

    private void addCommand() throws IOException {
        change(
                CORE + "metadata/MetadataCommand.java",
                "record AllocateProducerIds(int count) implements MetadataCommand {}",
                """
                record AllocateProducerIds(int count, SINCE @Nullable String reason) implements MetadataCommand {
                    public AllocateProducerIds(int count) {
                        this(count, null);
                    }
                }
                SINCE record SkipProducerIds(int count) implements MetadataCommand {}
                """.replace("SINCE", SINCE));
        change(
                CORE + "metadata/MetadataMachine.java",
                "case AllocateProducerIds(var count) -> allocate(image, count);",
                """
                case AllocateProducerIds(var count, var reason) ->
                    allocate(image, image.featureLevel() < NEXT ? count : count + 1);
                case MetadataCommand.SkipProducerIds(var count) -> allocate(image, count);
                """.replace("NEXT", NEXT));
        change(
                "io/takhin/daemon/cluster/topic/MetadataChanges.java",
                "command(allocation, ChangeOptions.DEFAULT, RaftGroupClient.UNKNOWN)",
                """
                (groups.image().featureLevel() < NEXT
                        ? allocated(new MetadataCommand.AllocateProducerIds(count))
                        : allocated(new MetadataCommand.SkipProducerIds(7))
                                .thenCompose(_ -> allocated(
                                        new MetadataCommand.AllocateProducerIds(count, "asked"))))
                """.replace("NEXT", NEXT));
        change(
                "io/takhin/daemon/cluster/topic/MetadataChanges.java",
                "    public CompletableFuture<Outcome<ProducerIdBlock>> allocate(int count) {",
                """
                private CompletableFuture<Outcome<CommandReply>> allocated(MetadataCommand command) {
                    return command(command, ChangeOptions.DEFAULT, RaftGroupClient.UNKNOWN);
                }
                public CompletableFuture<Outcome<ProducerIdBlock>> allocate(int count) {
                """);
    }

    /** So that each new producer makes its node ask for one. */
    private void allocateIdsSingly() throws IOException {
        change("io/takhin/daemon/kafka/produce/ProducerIds.java", "int BLOCK_SIZE = 1000;", "int BLOCK_SIZE = 1;");
    }

    private void change(String source, String before, String after) throws IOException {
        var file = Clone.modules().stream()
                .map(module -> module.resolve(SOURCES).resolve(source))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no module has " + source));
        var text = sources.containsKey(file) ? sources.get(file) : Files.readString(file);
        assertTrue(text.contains(before), source + " no longer has \"" + before + "\": see " + NextRelease.class);
        sources.put(file, text.replace(before, after));
    }

    private void compile(Path directory) throws IOException {
        var files = new ArrayList<File>();
        for (var source : sources.entrySet()) {
            var file = directory.resolve("sources").resolve(Clone.ROOT.relativize(source.getKey()));
            Files.createDirectories(file.getParent());
            files.add(Files.writeString(file, source.getValue()).toFile());
        }
        var compiler = ToolProvider.getSystemJavaCompiler();
        var messages = new StringWriter();
        try (var manager = compiler.getStandardFileManager(null, null, null)) {
            var options = List.of(
                    "-d",
                    directory.toString(),
                    "-classpath",
                    System.getProperty("java.class.path"),
                    "-proc:none",
                    "-nowarn",
                    "-parameters");
            boolean done = compiler.getTask(
                            messages, manager, null, options, null, manager.getJavaFileObjectsFromFiles(files))
                    .call();
            assertEquals(true, done, messages::toString);
        }
    }
}
