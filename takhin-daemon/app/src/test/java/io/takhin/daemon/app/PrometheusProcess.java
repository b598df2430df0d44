package io.takhin.daemon.app;

import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Prometheus as Debian packages it, on loopback; it scrapes and evaluates every second. */
final class PrometheusProcess implements AutoCloseable {

    private static final Path PROGRAM = Path.of("/usr/bin/prometheus");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;
    private final int port;

    private PrometheusProcess(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /** Starts it for nodes' admin addresses; returns at once. */
    static PrometheusProcess start(Path directory, List<String> nodes, String rules) throws IOException {
        Files.writeString(directory.resolve("rules.yaml"), rules);
        var config = Files.writeString(directory.resolve("prometheus.yaml"), """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [rules.yaml]
            scrape_configs:
              - job_name: takhin
                static_configs: [{targets: [%s]}]
            """.formatted(
                        nodes.stream().map(node -> '"' + node + '"').collect(Collectors.joining(", "))));
        int port = FreePorts.next();
        var process = new ProcessBuilder(
                        PROGRAM.toString(),
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
        return new PrometheusProcess(process, port);
    }

    /** Whether an expression has a value now; false also while Prometheus does not answer. */
    boolean hasData(String expression) {
        var answer = get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        if (answer.contains("\"status\":\"error\"")) {
            throw new AssertionError(expression + ": " + answer);
        }
        return answer.contains("\"value\":[");
    }

    /** The answer with all rules if one can't be evaluated, else nothing. */
    String failedRules() {
        var answer = get("rules");
        return answer.contains("\"health\":\"ok\"") && !answer.contains("\"health\":\"err\"") ? "" : answer;
    }

    private String get(String path) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    @Override
    public void close() {
        http.close();
        process.destroyForcibly().onExit().join();
    }
}
