package io.takhin.daemon.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.security.oidc.OidcConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OidcSettingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        issuer=                                        | issuer: is required
        issuer= audience= userClaim=email              | issuer: is required
        audience=                                      | audience: is required
        audience= audienceClaim=client_id              | audience: is required
        audienceClaim=iss                              | audienceClaim: must name
        fallbackUserClaim=sub                          | fallbackUserClaim: has no effect
        groupsClaim=$.realm.roles                      | groupsClaim: expected one name
        groupsClaim=access[kafka.prod].roles           | groupsClaim: expected one name
        groupsClaim=groups,roles                       | groupsClaim: expected one name
        issuer=http://id                               | issuer: expected an address
        issuer=https://a:b@id                          | issuer: expected an address
        keysUrl=http://id/keys                         | keysUrl: expected an address
        keysUrl=https://id/keys keysFile=FILE          | keysUrl: has no effect
        keysTokenFile=FILE                             | keysTokenFile: needs keysUrl
        keysUrl=https://id/keys keysTokenFile=/no/file | keysTokenFile: no such file
        keysFile=FILE                                  | keysFile: it has no public key
        keysFile=/no/keys                              | keysFile: no such file
        caFile=FILE                                    | caFile:
        uiIssuer=https://login                         | uiIssuer: has no effect
        uiClientSecretFile=FILE                        | uiClientSecretFile: has no effect
        uiClientId=ui uiClientSecretFile=FILE          | uiClientSecretFile: /
        """)
    void namesTheKeyThatIsWrong(String settings, String expected, @TempDir Path directory) throws IOException {
        // Given
        var file = Files.setPosixFilePermissions(
                        Files.writeString(directory.resolve("file"), "{\"keys\":[]}"),
                        PosixFilePermissions.fromString("rw-r--r--"))
                .toString();
        var config =
                OidcConfigs.of(("issuer=https://id audience=takhin " + settings.replace("FILE", file)).split(" ", -1));

        // When
        var error = assertThrows(TakhinException.class, () -> OidcSettings.of(config))
                .error();

        // Then
        assertEquals(ErrorCode.USAGE, error.code());
        assertTrue(error.message().startsWith("oidc." + expected), error.message());
    }
}
