package io.takhin.daemon.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import uk.org.webcompere.systemstubs.properties.SystemProperties;

class FileSystemSyncTest {

    @TempDir
    Path directory;

    @Test
    void reportsWhatWentWrong() throws IOException {
        // Given
        var sync = FileSystemSync.open(directory).orElseThrow();
        sync.sync();
        sync.close();

        // When
        var failure = assertThrows(IOException.class, sync::sync);

        // Then: EBADF
        assertEquals(
                "the file system of " + directory + " can't be synced: syncfs failed with error number 9",
                failure.getMessage());
    }

    @Test
    void isNotThereForADirectoryThatIsNot() {
        assertTrue(FileSystemSync.open(directory.resolve("missing")).isEmpty());
    }

    @Test
    void isAbsentOnOtherSystems() throws Exception {
        new SystemProperties("os.name", "Mac OS X").execute(() -> {
            assertFalse(LibC.available());
            assertTrue(OperatingSystem.current().fileSystemOf(directory).isEmpty());
        });
    }
}
