package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.file.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ConversionIT} converts the directories of real nodes. */
class DirectoryConversionTest {

    @Test
    void refusesADirectoryThatHasStoredRecordsAndLostItsCommands(@TempDir Path data) throws IOException {
        // Given
        var flags = Map.of("--id", "1", "--data-dir", data.toString());
        var configuration = ConfigLoader.load(new ConfigSources(null, false, flags, Map.of()))
                .configuration();
        var conversion = new DirectoryConversion(configuration, data, _ -> {});
        Files.createDirectories(StandaloneFiles.commands(data));
        assertEquals(0, conversion.check("").topics());

        // When
        Files.createDirectories(StandaloneFiles.syncedOffsets(data).getParent());
        Files.createFile(StandaloneFiles.syncedOffsets(data));

        // Then
        assertThrows(DamagedFileException.class, () -> conversion.check(""));
    }
}
