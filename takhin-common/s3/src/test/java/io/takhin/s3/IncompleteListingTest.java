package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncompleteListingTest {

    /** What a server replies that knows only the first version of ListObjects. */
    private static final String FIRST_PAGE = """
        <ListBucketResult><IsTruncated>true</IsTruncated>TOKEN
        <Contents><Key>p/c/1</Key><Size>1</Size></Contents></ListBucketResult>
        """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<NextContinuationToken></NextContinuationToken>",
                "<NextContinuationToken>same</NextContinuationToken>"
            })
    void refusesAListingThatCannotBeContinued(String token) throws IOException {
        // Given
        var page = FIRST_PAGE.replace("TOKEN", token).getBytes(StandardCharsets.UTF_8);
        var before = (Properties) System.getProperties().clone();
        System.setProperty("aws.accessKeyId", "id");
        System.setProperty("aws.secretAccessKey", "secret");
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
        server.start();
        try (var store = ObjectStores.open("s3://b/p?region=us-east-1&endpoint=http://127.0.0.1:"
                + server.getAddress().getPort())) {
            // When
            var failure = assertThrows(IOException.class, () -> store.list("c/", _ -> {}));

            // Then
            assertTrue(failure.getMessage().contains("is incomplete"), failure::getMessage);
            assertThrows(IOException.class, () -> store.directories("c/"));
        } finally {
            server.stop(0);
            System.setProperties(before);
        }
    }
}
