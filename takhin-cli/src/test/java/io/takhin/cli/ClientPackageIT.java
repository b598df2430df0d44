package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.Tool;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs commands from the client package as on macOS: without the launcher in C, the daemon's jars and the native
 * libraries of Linux, without /proc (which needs root), and with tools that refuse the options of GNU.
 */
@Tag("long")
class ClientPackageIT {

    private static final Path PACKAGING = Path.of("..", "packaging").toAbsolutePath();

    /** The modules' own classes, as jars or directories. */
    private static final Pattern MODULES = Pattern.compile(".*/takhin-(cli|common)([-/.].*)?");

    private static final String WITHOUT_PROC = "mount -t tmpfs none /proc && exec \"$@\"";

    @TempDir
    private static Path directory;

    private static ProcessCluster node;
    private static List<String> program;

    @BeforeAll
    static void install() throws IOException, InterruptedException {
        var home = Files.createDirectory(directory.resolve("a package"));
        var lib = Files.createDirectory(home.resolve("lib"));
        var artifacts = Files.readAllLines(PACKAGING.resolve("client/jars.txt"));
        for (var entry : System.getProperty("java.class.path").split(":", -1)) {
            if (!entry.contains("test") && (MODULES.matcher(entry).matches() || isListed(artifacts, entry))) {
                addJar(Path.of(entry), lib);
            }
        }
        var options = Files.readString(PACKAGING.resolve("jvm/cli.jvm"));
        Files.writeString(
                lib.resolve("cli.jvm"), options + "\"-Dos.name=Mac OS X\"\n\"-Djava.io.tmpdir=" + home + "\"\n");
        var bin = Files.createDirectory(home.resolve("bin"));
        var takhin = executable(bin.resolve("takhin"), Files.readString(PACKAGING.resolve("client/takhin")));
        for (var name : List.of("readlink", "dirname", "grep")) {
            // Options such as GNU's "readlink -f" are refused.
            executable(
                    bin.resolve(name),
                    "#!/bin/sh\ncase $1 in -q) ;; -*) exit 1 ;; esac\nexec /usr/bin/" + name + " \"$@\"\n");
        }
        program = isRoot()
                ? List.of("unshare", "-m", "sh", "-c", WITHOUT_PROC, "sh", takhin.toString())
                : List.of(takhin.toString());
        node = CliNodes.startDev(directory, Map.of());
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.terminate(1);
            node.close();
        }
    }

    private static boolean isRoot() throws IOException, InterruptedException {
        return Tool.isThere("unshare")
                && new Tool("unshare", "-m", "sh", "-c", WITHOUT_PROC, "sh", "true")
                                .run("")
                                .code()
                        == 0;
    }

    private static boolean isListed(List<String> artifacts, String entry) {
        var name = Path.of(entry).getFileName().toString();
        return artifacts.stream().anyMatch(artifact -> name.matches(Pattern.quote(artifact) + "-[0-9].*"));
    }

    private static void addJar(Path entry, Path lib) throws IOException {
        if (Files.isRegularFile(entry)) {
            Files.createSymbolicLink(lib.resolve(entry.getFileName()), entry);
            return;
        }
        var jar = Files.createTempFile(lib, "classes", ".jar").toString();
        int code = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--no-compress", "--file", jar, "-C", entry.toString(), ".");
        assertEquals(0, code);
    }

    private static Path executable(Path file, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static Tool.Result run(String input, String line) throws IOException, InterruptedException {
        var words = new ArrayList<>(program);
        words.addAll(List.of(line.split(" ")));
        var java = System.getProperty("java.home");
        return new Tool(words.toArray(String[]::new))
                .home(directory)
                .env("PATH", directory.resolve("a package/bin") + ":/usr/bin:/bin")
                .env("JAVA_HOME", java)
                .env("LD_LIBRARY_PATH", java + "/lib") // Java finds its libraries through /proc
                .env("TAKHIN_BOOTSTRAP", node.admin(1))
                .run(input);
    }

    @ParameterizedTest
    @CsvSource({
        "version, 0, takhin ",
        "format check %v, 0, accepts it",
        "topic list --bootstrap 127.0.0.1:1, 6, connection refused",
        "consume a --group g --bootstrap 127.0.0.1:1, 6, connection refused",
        "top --once, 0, Cluster:",
        "health, 0, Healthy:        yes",
        "completion bash, 0, complete -F",
        "serve --dev, 2, not part of the client package"
    })
    void runWithTheJarsOfTheClientPackage(String line, int exit, String expected)
            throws IOException, InterruptedException {
        // When
        var result = run("", line);

        // Then
        assertEquals(exit, result.code(), result.err());
        assertTrue((result.out() + result.err()).contains(expected), result.out() + result.err());
        assertTrue(result.err().lines().count() <= 1, result.err());
    }

    @Test
    void writesAndReadsRecords() throws IOException, InterruptedException {
        // Given
        assertEquals(0, run("", "topic create events").code());

        // When
        var produced = run("one\ntwo\n", "produce events --compression gzip");
        var consumed = run("", "consume events --to end");
        var grouped = run("", "consume events --group g --to end");

        // Then
        assertEquals(0, produced.code(), produced.err());
        assertEquals("one\ntwo\n", consumed.out(), consumed.err());
        assertEquals("one\ntwo\n", grouped.out(), grouped.err());
    }
}
