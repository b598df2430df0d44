package io.takhin.common.admin.debug;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RedactionTest {

    @Test
    void hidesWhatIsNamedLikeASecretInYamlJsonAndLogs() {
        // Given
        var text = """
            kafka:
              listen: "127.0.0.1:9092"
              keystorePassword: "hunter2 \\" more"
            {"api-key":"abc,def","topic":"orders"}
            -Djavax.net.ssl.trustStorePassword=changeit -Xmx1g
            retry against https://joe:s3cret@db1:7070/v1 with TOKEN: xyz
            TAKHIN_SCHEMA_REGISTRY_LOGIN=joe:hunter2 at http://joe:p@ss@db1
            """;

        // When
        var redacted = Redaction.of(text);

        // Then
        assertEquals("""
            kafka:
              listen: "127.0.0.1:9092"
              keystorePassword: (redacted)
            {"api-key":(redacted),"topic":"orders"}
            -Djavax.net.ssl.trustStorePassword=(redacted) -Xmx1g
            retry against https://(redacted)@db1:7070/v1 with TOKEN: (redacted)
            TAKHIN_SCHEMA_REGISTRY_LOGIN=(redacted) at http://(redacted)@db1
            """, redacted);
    }

    @Test
    void hidesASecretOfAnySpellingInEveryPartOfAUrlThatCanHaveOne() {
        var random = new Random(1);
        var characters = "/?&=:@%+#.$-_ab";
        for (int i = 0; i < 2000; i++) {
            // Given
            var secret = new StringBuilder("SEK");
            random.ints(4, 0, characters.length()).forEach(at -> secret.append(characters.charAt(at)));
            secret.append("RET");
            var encoded = URLEncoder.encode(secret.toString(), StandardCharsets.UTF_8);

            for (var url : List.of(
                    "s3://key:" + secret + "@bucket/path",
                    "https://host/keys?" + encoded,
                    "https://host/keys?a=1&sig=" + encoded,
                    "s3://bucket?region=x&endpoint=http://user:" + secret + "@host",
                    "s3://bucket?endpoint=http%3A%2F%2Fuser%3A" + encoded + "%40host")) {
                // When
                var shown = Redaction.ofValue("url", url);

                // Then
                assertFalse(shown.contains("SEK") || shown.contains("RET"), url + " became " + shown);
            }
        }
    }

    @Test
    void leavesEverythingElseAsItIs() {
        // Given
        var text = """
            node:
              id: "1"
              dataDir: "/var/lib/takhin"
              url: s3://backups/shop?region=eu-central-1&endpoint=https://minio.example.com:9000
            2026-01-31T12:00:00Z INFO ready at 127.0.0.1:7070
            """;

        // When
        var redacted = Redaction.of(text);

        // Then
        assertEquals(text, redacted);
    }
}
