package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** {@link S3StoreTest} covers requests whose body the server reads. */
class LargeWritesTest {

    @Test
    void returnsTheStatusOfAServerThatRefusesTheBody() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new LargeWrites(Duration.ofSeconds(30), Certificates.sockets(Optional.empty()))) {
            // Given
            var bodyLines = threads.submit(() -> {
                try (var socket = server.accept()) {
                    var in = new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
                    in.lines().takeWhile(line -> !line.isEmpty()).forEach(_ -> {});
                    socket.getOutputStream()
                            .write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
                    return in.lines().count();
                }
            });
            var put = SdkHttpRequest.builder()
                    .method(SdkHttpMethod.PUT)
                    .uri(URI.create("http://127.0.0.1:" + server.getLocalPort() + "/bucket/key"))
                    .putHeader("Content-Length", "4")
                    .putHeader("Expect", "100-continue");

            // When
            var response = client.prepareRequest(HttpExecuteRequest.builder()
                            .request(put.build())
                            .contentStreamProvider(ContentStreamProvider.fromUtf8String("body"))
                            .build())
                    .call();

            // Then
            assertEquals(403, response.httpResponse().statusCode());
            assertEquals(0, bodyLines.get());
        }
    }
}
