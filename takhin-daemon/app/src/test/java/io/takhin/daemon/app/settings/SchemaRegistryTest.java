package io.takhin.daemon.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.WebUiConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaRegistryTest {

    @TempDir
    private Path directory;

    private static String refusal(String address, String login) {
        var refusal =
                assertThrows(TakhinException.class, () -> SchemaRegistry.of(new WebUiConfig(address, login, false)));
        assertEquals(ErrorCode.USAGE, refusal.error().code());
        return refusal.error().message();
    }

    @Test
    void refusesOtherAddressesThanHttpAndALoginInThem() {
        assertTrue(SchemaRegistry.of(new WebUiConfig("", "", false)).isEmpty());
        assertTrue(SchemaRegistry.of(new WebUiConfig("https://registry:8081/path", "", false))
                .isPresent());
        for (var address :
                new String[] {"registry:8081", "file:///etc/passwd", "http://", "http://u:secret@r", "a b"}) {
            assertFalse(refusal(address, "").contains("secret"), address);
        }
    }

    @Test
    void readsTheLoginOnlyFromAFileOfItsOwner() throws IOException {
        // Given
        var file = Files.writeString(directory.resolve("login"), "user:secret\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        // When
        var shared = refusal("http://registry", file.toString());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

        // Then
        assertTrue(shared.contains("chmod 600"), shared);
        assertTrue(SchemaRegistry.of(new WebUiConfig("http://registry", file.toString(), false))
                .isPresent());
        Files.writeString(file, "secret");
        assertEquals(
                "ui.schemaRegistryLoginFile: " + file + " must contain USER:PASSWORD",
                refusal("http://registry", file.toString()));
    }
}
