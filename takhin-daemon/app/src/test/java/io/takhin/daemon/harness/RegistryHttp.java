package io.takhin.daemon.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends requests such as {@code GET /subjects} to a schema registry. Texts have single quotes for double ones. */
public final class RegistryHttp implements AutoCloseable {

    /** A response; the status is 0 if there was none. */
    public record Reply(int status, String body) {

        public int id() {
            return Integer.parseInt(body.replaceAll(".*'id':(\\d+).*", "$1"));
        }
    }

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The Avro schema with a number; all of them are compatible. */
    public static String schema(int number) {
        return "{'type':'int','n':" + number + "}";
    }

    public Reply register(String address, String subject, int number, String... headers) {
        var body = "{'schema':'" + schema(number).replace("'", "\\'") + "'}";
        return send(address, "POST /subjects/" + subject + "/versions", body, headers);
    }

    public Reply send(String address, String line, String body, String... headers) {
        var parts = line.split(" ", 2);
        var request = HttpRequest.newBuilder(URI.create("http://" + address + parts[1]))
                .timeout(Duration.ofSeconds(60))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        try {
            var response = client.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
            return new Reply(response.statusCode(), response.body().replace('"', '\''));
        } catch (IOException e) {
            return new Reply(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
