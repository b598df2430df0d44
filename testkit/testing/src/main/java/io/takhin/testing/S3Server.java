package io.takhin.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A bucket on a server for S3's protocol, S3Proxy, behind a front that can fail. Objects are in memory. Thread-safe.
 */
public final class S3Server implements AutoCloseable {

    /** What goes wrong. */
    public enum Fault {
        /** Connections are closed without an answer. */
        DOWN,
        /** Answers are alternately 500 and 503. */
        ERRORS,
        /** Answers take a second longer. */
        SLOW,
        /** There is no answer until the server is healed. */
        STALLED,
        /** Connections break after half of what a request stores. */
        CUT_UPLOADS,
        /** Connections break after half of an object or list. */
        CUT_DOWNLOADS,
        /** Requests are executed, but connections break before the answer. */
        LOST_ANSWERS,
        /** Lists lack the objects that were stored since the fault began. */
        OLD_LISTS
    }

    private static final Pattern LISTED =
            Pattern.compile("<Contents>.*?<Key>(.*?)</Key>.*?</Contents>", Pattern.DOTALL);
    private static final long SLOW_MS = 1000;
    private static final long STALLED_S = 300;

    private final String bucket = "bucket-" + UUID.randomUUID();
    private final S3Proxy proxy;
    private final HttpServer front;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile Faults current = Faults.of(Set.of(), 0);

    /**
     * The faults that are currently injected.
     *
     * @param left how many requests still fail
     * @param stored the paths of objects that were stored since the faults began
     * @param end released when the faults end
     */
    private record Faults(Set<Fault> faults, AtomicInteger left, Set<String> stored, CountDownLatch end) {

        static Faults of(Set<Fault> faults, int count) {
            return new Faults(faults, new AtomicInteger(count), ConcurrentHashMap.newKeySet(), new CountDownLatch(1));
        }

        void await(long ms) {
            try {
                var _ = end.await(ms, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private S3Server(S3Proxy proxy) throws IOException {
        this.proxy = proxy;
        this.front = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        front.createContext("/", this::handle);
        front.setExecutor(threads);
    }

    /** Starts a server with an empty bucket. Sets the credentials for this process, as system properties. */
    public static S3Server start() throws IOException {
        var server = new S3Server(S3Proxy.running());
        server.proxy.createBucket(server.bucket);
        server.front.start();
        System.setProperty("aws.accessKeyId", S3Proxy.IDENTITY);
        System.setProperty("aws.secretAccessKey", S3Proxy.SECRET);
        return server;
    }

    /** The URL of a prefix in the bucket, as in the configuration. */
    public String url() {
        return "s3://" + bucket + "/a/prefix?endpoint=http://127.0.0.1:"
                + front.getAddress().getPort();
    }

    /** The credentials, for the environment of other processes. */
    public Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", S3Proxy.IDENTITY, "AWS_SECRET_ACCESS_KEY", S3Proxy.SECRET);
    }

    /** How many requests the server has received. */
    public int requests() {
        return requests.get();
    }

    /** Fails until {@link #heal}. */
    public void fail(Fault... faults) {
        fail(Integer.MAX_VALUE, faults);
    }

    /** Fails for a number of requests. */
    public void fail(int count, Fault... faults) {
        change(Faults.of(Set.of(faults), count));
    }

    /** Ends all faults. */
    public void heal() {
        change(Faults.of(Set.of(), 0));
    }

    private synchronized void change(Faults next) {
        current.end.countDown();
        current = next;
    }

    private void handle(HttpExchange exchange) throws IOException {
        int number = requests.getAndIncrement();
        var state = current;
        var faults = state.left.getAndDecrement() > 0 ? state.faults : Set.<Fault>of();
        try (exchange) {
            if (faults.contains(Fault.DOWN)) {
                return;
            }
            if (faults.contains(Fault.SLOW)) {
                state.await(SLOW_MS);
            }
            if (faults.contains(Fault.STALLED)) {
                state.await(TimeUnit.SECONDS.toMillis(STALLED_S));
                return;
            }
            if (faults.contains(Fault.CUT_UPLOADS)) {
                var length = exchange.getRequestHeaders().getFirst("Content-Length");
                if (length != null && !length.equals("0")) {
                    exchange.getRequestBody().readNBytes(Integer.parseInt(length) / 2);
                    return;
                }
            }
            var body = exchange.getRequestBody().readAllBytes();
            if (faults.contains(Fault.ERRORS)) {
                exchange.sendResponseHeaders(number % 2 == 0 ? 500 : 503, -1);
                return;
            }
            answer(exchange, state, faults, body);
        }
    }

    private void answer(HttpExchange exchange, Faults state, Set<Fault> faults, byte[] body) throws IOException {
        var answer = proxy.request(exchange, body);
        if (exchange.getRequestMethod().equals("PUT")) {
            state.stored.add(exchange.getRequestURI().getPath());
        }
        if (faults.contains(Fault.LOST_ANSWERS)) {
            return;
        }
        var content = answer.body();
        if (faults.contains(Fault.OLD_LISTS)
                && String.valueOf(exchange.getRequestURI().getQuery()).contains("list-type=2")) {
            content = withoutNew(content, state.stored);
        }
        for (var header : answer.headers()) {
            exchange.getResponseHeaders().add(header.getKey(), header.getValue());
        }
        boolean empty = content.length == 0 || exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(answer.status(), empty ? -1 : content.length);
        if (!empty) {
            int sent = faults.contains(Fault.CUT_DOWNLOADS) ? content.length / 2 : content.length;
            exchange.getResponseBody().write(content, 0, sent);
            exchange.getResponseBody().flush();
        }
    }

    private byte[] withoutNew(byte[] list, Set<String> stored) {
        return LISTED.matcher(new String(list, StandardCharsets.UTF_8))
                .replaceAll(found ->
                        stored.contains("/" + bucket + "/" + URLDecoder.decode(found.group(1), StandardCharsets.UTF_8))
                                ? ""
                                : Matcher.quoteReplacement(found.group()))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Closes the front. S3Proxy runs until the process ends, for further tests. */
    @Override
    public void close() {
        heal();
        front.stop(0);
        threads.close();
    }
}
