package io.takhin.junit.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreePortsTest {

    @TempDir
    private Path directory;

    @Test
    void buildsWithDifferentTemporaryDirectoriesDoNotStartAtTheSamePort() throws IOException {
        // When
        var ports = new TreeSet<Integer>();
        for (int build = 0; build < 10; build++) {
            ports.add(FreePorts.next(directory.resolve("counter-" + build)));
        }

        // Then
        assertTrue(ports.last() - ports.first() > 100, ports.toString());
    }

    @Test
    void omitsThePortThatBrowsersRefuse() throws IOException {
        // Given: 10079 was the last one
        var counter = Files.write(
                directory.resolve("counter"), ByteBuffer.allocate(4).putInt(79).array());

        // When
        int port = FreePorts.next(counter);

        // Then
        assertTrue(port > 10_080, "port " + port);
    }
}
