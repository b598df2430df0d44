package io.takhin.daemon.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chronicle Map generates and compiles a class in each process, unless it is on the class path. */
class GeneratedMapClassIT {

    private static final String GENERATED = "net.openhft.chronicle.hash.VanillaGlobalMutableState$$Native";

    @TempDir
    Path directory;

    /** Opens a store in its own process. */
    public static void main(String[] args) throws Exception {
        try (var store = ChronicleMetadataStore.open(Path.of(args[0]))) {
            store.apply(1, MetadataStoreContractTest.someEvents());
        }
    }

    @Test
    void opensAMapWithoutACompiler() throws Exception {
        // When
        var output = directory.resolve("output");
        var command = JavaCommand.of(GeneratedMapClassIT.class, "-Xlog:class+load:stdout");
        command.add(directory.resolve("meta").toString());
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(process.waitFor(120, TimeUnit.SECONDS));

        // Then
        var lines = Files.readAllLines(output);
        assertEquals(0, process.exitValue(), String.join("\n", lines));
        var generated =
                lines.stream().filter(line -> line.contains(GENERATED + " ")).toList();
        assertEquals(1, generated.size());
        assertTrue(generated.getFirst().contains("source: file:"), generated.getFirst());
        var compiling = lines.stream()
                .filter(line -> line.contains("com.sun.tools.javac.comp."))
                .toList();
        assertEquals(0, compiling.size(), () -> "the compiler ran: " + compiling.getFirst());
        assertTrue(Files.exists(directory.resolve("meta").resolve("CLEAN")));
    }
}
