package io.takhin.common.error;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemErrorTest {

    private static final Path LOCALEDEF = Path.of("/usr/bin/localedef");

    /** Writes to a full device, and prints the errors that it recognizes and the text. */
    static final class FullDevice {

        private FullDevice() {}

        static void main() {
            try {
                Files.write(Path.of("/dev/full"), new byte[1]);
            } catch (IOException e) {
                System.out.println(Arrays.stream(SystemError.values())
                        .filter(error -> error.isReportedBy(e))
                        .toList());
                System.out.println(e.getMessage());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"de_DE, UTF-8", "de_DE, ISO-8859-15"})
    void recognizesAFullDiskInAnotherLanguage(String language, String charset, @TempDir Path locales) throws Exception {
        // Given
        var locale = language + "." + charset;
        assumeTrue(Files.isExecutable(LOCALEDEF), "localedef is installed");
        var definition =
                new ProcessBuilder(LOCALEDEF.toString(), "-i", language, "-f", charset, locales + "/" + locale).start();
        assumeTrue(definition.waitFor() == 0, "the sources of the locales are installed");
        var java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                FullDevice.class.getName());
        java.environment().remove("LANGUAGE");
        java.environment().put("LOCPATH", locales.toString());
        java.environment().put("LC_ALL", locale);

        // When
        var lines = new String(java.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();

        // Then
        assumeFalse(lines.getLast().contains("No space left"), "the C library has translations");
        assertEquals("[NO_SPACE]", lines.getFirst());
    }
}
