package io.takhin.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Lets Spin check the models in {@code models}, which docs/design/models.md explains. */
@Tag("long")
@EnabledIf(value = "isInstalled", disabledReason = "needs spin and gcc")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Execution(ExecutionMode.CONCURRENT)
class ModelsTest {

    static final List<String> MODELS = List.of("handover.pml", "vote.pml");

    private static final Pattern DEFECT = Pattern.compile("(\\w+), +/\\* violates (\\w+) \\*/");
    private static final Pattern PLANTED = Pattern.compile("planted\\((\\w+)\\)");
    private static final Pattern INCOMPLETE = Pattern.compile("max search depth too small|Search not completed");

    /** The verifier lists the statements that it has never reached, and a model marks its end states with this one. */
    private static final String UNREACHED_END = "printf('end: ";

    private static final int DEPTH = 100_000;

    private final Path directory;

    ModelsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    record Defect(String model, String name, String property) {}

    static boolean isInstalled() {
        var path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.of("spin", "gcc")
                .allMatch(program -> Pattern.compile(File.pathSeparator)
                        .splitAsStream(path)
                        .anyMatch(entry -> Files.isExecutable(Path.of(entry, program))));
    }

    static List<Defect> defects() throws IOException {
        var defects = new ArrayList<Defect>();
        for (var model : MODELS) {
            DEFECT.matcher(source(model))
                    .results()
                    .forEach(match -> defects.add(new Defect(model, match.group(1), match.group(2))));
        }
        return defects;
    }

    @ParameterizedTest
    @FieldSource("MODELS")
    void anExhaustiveSearchFindsNoViolationAndReachesEveryEndState(String model) throws Exception {
        // When
        var output = search(model, "-O1", DEPTH);

        // Then
        assertTrue(output.contains("errors: 0"), output);
        assertFalse(INCOMPLETE.matcher(output).find(), output);
        assertFalse(output.contains(UNREACHED_END), output);
    }

    @ParameterizedTest
    @MethodSource("defects")
    void aPlantedDefectViolatesItsProperty(Defect defect) throws Exception {
        // When: the search ends early, so a quick compilation is worth more than fast code
        var output = search(defect.model, "-O0", DEPTH, "-DDEFECT=" + defect.name, "-DONLY=" + defect.property);

        // Then
        assertTrue(output.contains("assertion violated " + defect.property + " "), output);
    }

    @ParameterizedTest
    @FieldSource("MODELS")
    void aSearchThatIsCutShortIsRecognized(String model) throws Exception {
        // When
        var output = search(model, "-O0", 5);

        // Then
        assertTrue(INCOMPLETE.matcher(output).find(), output);
        assertTrue(output.contains(UNREACHED_END), output);
    }

    @Test
    void everyDefectIsCheckedAndExplained() throws IOException {
        // Given
        var page = Files.readString(Clone.file("docs/design/models.md"));
        var checked = defects().stream().map(Defect::name).toList();

        // When
        var missing = new ArrayList<String>();
        for (var model : MODELS) {
            PLANTED.matcher(source(model))
                    .results()
                    .map(match -> match.group(1))
                    .filter(name -> !checked.contains(name) || !page.contains("| `" + name + "` |"))
                    .forEach(missing::add);
        }

        // Then
        assertEquals(List.of(), missing);
    }

    private static String source(String model) throws IOException {
        return Files.readString(Clone.file("models/" + model));
    }

    /** Generates the verifier of a model, compiles and runs it, and returns its output. */
    private String search(String model, String optimization, int depth, String... definitions) throws Exception {
        // The verifier writes a counterexample beside its model.
        for (var file : List.of(model, "common.h")) {
            Files.copy(Clone.file("models/" + file), directory.resolve(file));
        }
        // Without -o3, Spin merges statements, and counts the merged ones as reached.
        var generate = new ArrayList<>(List.of("spin", "-o3"));
        generate.addAll(List.of(definitions));
        generate.addAll(List.of("-a", model));
        run(generate);
        run(List.of("gcc", "-w", optimization, "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=1500", "-o", "pan", "pan.c"));
        return run(List.of(directory.resolve("pan").toString(), "-m" + depth, "-w23"));
    }

    private String run(List<String> command) throws Exception {
        var log = directory.resolve("output");
        var process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int code = process.waitFor();
            var output = Files.readString(log, UTF_8);
            assertEquals(0, code, () -> command + ": " + output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
