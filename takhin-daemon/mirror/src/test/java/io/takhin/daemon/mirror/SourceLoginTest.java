package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.mirror.MirrorSource;
import java.util.List;
import java.util.Map;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.junit.jupiter.api.Test;

class SourceLoginTest {

    private static MirrorSource.Sasl login(String mechanism, Map<String, String> extensions) {
        return new MirrorSource.Sasl(mechanism, "", "token", "", "", extensions);
    }

    private static void check(MirrorSource.Sasl sasl) {
        SourceLogin.check(new MirrorSource(List.of("kafka1:9092"), null, sasl));
    }

    @Test
    void kafkaReadsTheExtensionsOfALogin() throws SaslException {
        for (var extensions : List.of(
                Map.<String, String>of(), Map.of("logicalCluster", "lkc-1", "identityPoolId", "pool-a,pool-b"))) {
            // Given
            var sasl = login("OAUTHBEARER", extensions);
            check(sasl);

            // When
            var read = new OAuthBearerClientInitialResponse(SourceLogin.bearerMessage("token", sasl));

            // Then
            assertEquals("token", read.tokenValue());
            assertEquals(extensions, read.extensions().map());
        }
    }

    @Test
    void refusesExtensionsThatCannotBeSent() {
        for (var sasl : List.of(
                login("PLAIN", Map.of("a", "S3CRET")),
                login("OAUTHBEARER", Map.of("auth", "S3CRET")),
                login("OAUTHBEARER", Map.of("a=S3CRET", "b")),
                login("OAUTHBEARER", Map.of("a", "")),
                login("OAUTHBEARER", Map.of("a", "S3CRET\1b=c")))) {
            // When
            var error = assertThrows(IllegalArgumentException.class, () -> check(sasl));

            // Then
            assertFalse(error.toString().contains("S3CRET"));
        }
    }
}
