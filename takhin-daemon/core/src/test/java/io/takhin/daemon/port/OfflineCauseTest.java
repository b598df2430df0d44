package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.OfflineCause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class OfflineCauseTest {

    @Test
    void findsTheCauseBeneathWhateverReportsIt() {
        // Given
        var full = new FileSystemException("/data/logs/x", null, "No space left on device");
        var damaged = new DamagedLogException("x is damaged");

        // Then
        assertEquals(OfflineCause.DISK_FULL, OfflineCause.of(new IOException("can't append", full)));
        assertEquals(OfflineCause.DAMAGED, OfflineCause.of(new IOException("can't open", damaged)));
        assertEquals(
                OfflineCause.IO_ERROR,
                OfflineCause.of(new UncheckedIOException(new IOException("Input/output error"))));
        assertEquals(
                OfflineCause.OTHER,
                OfflineCause.of(new IOException("can't open", new IllegalArgumentException("no size"))));
    }

    @Test
    void doesNotBlameTheDiskForFilesThatAreClosedOrCanNotBeOpened() {
        // Given
        var tooMany = new FileSystemException("/data/logs/x", null, "Too many open files");

        // Then
        assertEquals(OfflineCause.OTHER, OfflineCause.of(new IOException("can't read", tooMany)));
        assertEquals(OfflineCause.OTHER, OfflineCause.of(new AsynchronousCloseException()));
    }
}
