package io.takhin.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginFilesTest {

    private static final LoginFiles.Entry LOGIN = new LoginFiles.Entry(
            LoginFiles.VERSION, "shop", List.of("db1:7070"), "alice", "t1", new SavedLogin("S3CRET", ""));

    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "version":1,"clusterId"|"version":2,"cluster"|needs a newer release of takhin than this one
        "version":1|"version":2,"release":"0.9.0"|needs takhin 0.9.0 or later
        "token":|"refresh":"S3CRET","token":|has members that only a newer release of takhin knows
        """)
    void neitherReadsNorReplacesTheLoginOfALaterRelease(String present, String later, String reason)
            throws IOException {
        // Given
        var files = new LoginFiles(new UserDirectories(Map.of("HOME", home.toString())));
        files.write(LOGIN);
        assertEquals(List.of(LOGIN), files.read());
        var file = home.resolve(".config/takhin/logins/shop.json");
        var content = Files.readString(file).replace(present, later);
        Files.writeString(file, content);

        // When
        var refusal = assertThrows(TakhinException.class, () -> files.write(LOGIN.at(List.of("db2:7070"))))
                .error();

        // Then
        assertEquals(refusal, assertThrows(TakhinException.class, files::read).error());
        assertTrue(refusal.message().startsWith("the login in " + file + " " + reason), refusal::message);
        assertFalse(refusal.toString().matches(".*(S3CRET|damaged|delete).*"), refusal::toString);
        assertEquals(content, Files.readString(file));
    }
}
