import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A client of a schema registry: {@code Schemas register URL COUNT} adds Avro records of 20 fields, five to a subject.
 * {@code Schemas look-up URL COUNT OTHER_URL} compares the time for a random id with the time for another URL.
 */
final class Schemas {

    private static final int FIELDS = 20;
    private static final int VERSIONS = 5;
    private static final int REQUESTS = 20_000;

    private Schemas() {}

    public static void main(String[] words) throws IOException {
        int count = Integer.parseInt(words[2]);
        if (words[0].equals("register")) {
            register(words[1], count);
        } else {
            lookUp(words[1], count, words[3]);
        }
    }

    private static void register(String registry, int count) throws IOException {
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            var fields = IntStream.range(0, FIELDS + i % VERSIONS)
                    .mapToObj(field -> "{'name':'field" + field + "','type':'string','default':''}")
                    .collect(Collectors.joining(","));
            var schema = "{'type':'record','name':'Event" + i / VERSIONS + "','fields':[" + fields + "]}";
            send(
                    registry + "/subjects/topic" + i / VERSIONS + "-value/versions",
                    "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}");
        }
        System.out.printf("%d registrations: %.2f ms each%n", count, (System.nanoTime() - start) / 1e6 / count);
    }

    /** The first half of the requests warms both paths up. */
    private static void lookUp(String registry, int count, String other) throws IOException {
        var random = new Random(1);
        var byId = new long[REQUESTS];
        var others = new long[REQUESTS];
        for (int i = 0; i < 2 * REQUESTS; i++) {
            byId[i % REQUESTS] = send(registry + "/schemas/ids/" + (1 + random.nextInt(count)), "");
            others[i % REQUESTS] = send(other, "");
        }
        System.out.printf(
                "a lookup by id: %.0f us; %s: %.0f us; ratio %.2f%n",
                median(byId), URI.create(other).getPath(), median(others), median(byId) / median(others));
    }

    private static double median(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e3;
    }

    /** Returns the time of a request, in ns. The connection is kept. */
    private static long send(String url, String body) throws IOException {
        long start = System.nanoTime();
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        try (var in = connection.getInputStream()) {
            in.readAllBytes();
        }
        return System.nanoTime() - start;
    }
}
