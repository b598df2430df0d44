package io.takhin.daemon.kafka.net;

import io.takhin.common.config.Limit;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.kafka.api.ApiRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The listeners of a node for Kafka clients. They share the limits on connections and memory. {@link #bind} binds them,
 * so that their ports are known; until {@link #start} they close new connections immediately. {@link #start} and
 * {@link #close} must be called by the same thread.
 */
public final class KafkaListeners implements AutoCloseable {

    /** Kafka allocates the buffers of a TLS connection before the handshake. */
    @Limit(
            of = "Connections of Kafka clients if a listener has TLS: the heap of each, in the pool `tls-connections`;"
                    + " half of that pool from one address",
            value = "further connections are closed")
    private static final int TLS_CONNECTION_BYTES = 64 << 10;

    private final List<KafkaListener> all = new ArrayList<>();
    private final ConnectionLimits connections;
    private final RequestMemory memory;
    private final ThreadPoolExecutor largeRequests;
    private final ThreadPoolExecutor otherRequests;
    private final SlowRequests slowRequests;
    private final ClientQuotas quotas = new ClientQuotas();

    private KafkaListeners(ListenerLimits limits, BytePool largeBatches, long connectionsByHeap) {
        this.memory = new RequestMemory(limits.requestMemoryBytes(), largeBatches);
        this.connections = new ConnectionLimits(
                limits.maxConnections(),
                limits.connectionsPerIpMax(),
                (int) Math.min(connectionsByHeap, ProcessLimits.maxConnections()),
                memory);
        this.largeRequests = slowThreads(limits, "large");
        this.otherRequests = slowThreads(limits, "slow");
        this.slowRequests = new SlowRequests(largeRequests, otherRequests);
    }

    /**
     * The threads for requests that take long. Each connection has at most one request in this executor. If the queue
     * is full, because the limit on connections was raised after the start, network threads handle such requests
     * themselves.
     */
    private static ThreadPoolExecutor slowThreads(ListenerLimits limits, String name) {
        var executor = new ThreadPoolExecutor(
                limits.processors(),
                limits.processors(),
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(limits.maxConnections()),
                Thread.ofPlatform().name("takhin-kafka-" + name + "-", 0).factory(),
                new ThreadPoolExecutor.CallerRunsPolicy());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /**
     * Binds the addresses.
     *
     * @throws IOException if an address can't be bound; the message names it, and no listener stays open
     * @throws IllegalArgumentException if the security settings are invalid
     */
    public static KafkaListeners bind(List<ListenerSettings> settings, ListenerLimits limits) throws IOException {
        return bind(settings, limits, new BytePool("large-batches", limits.maxRequestBytes()), Long.MAX_VALUE);
    }

    /**
     * Binds the addresses, with a shared pool for large requests and with {@code tlsBytes} of heap for TLS connections.
     */
    public static KafkaListeners bind(
            List<ListenerSettings> settings, ListenerLimits limits, BytePool largeBatches, long tlsBytes)
            throws IOException {
        boolean tls = settings.stream().anyMatch(each -> !each.security().tls().isEmpty());
        var listeners =
                new KafkaListeners(limits, largeBatches, tls ? tlsBytes / TLS_CONNECTION_BYTES : Long.MAX_VALUE);
        try {
            for (var each : settings) {
                listeners.all.add(KafkaListener.bind(
                        each,
                        limits,
                        listeners.connections,
                        listeners.memory,
                        listeners.slowRequests,
                        listeners.quotas));
            }
            return listeners;
        } catch (IOException | RuntimeException e) {
            listeners.close();
            throw e;
        }
    }

    /** The port of the first listener. */
    public int port() {
        return all.getFirst().port();
    }

    public int port(String name) {
        return named(name).port();
    }

    /** The number of requests of this process's client probe that have arrived at a listener. Thread-safe. */
    public long probeRequests(String name) {
        return named(name).probeRequests();
    }

    private KafkaListener named(String name) {
        return all.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Changes the maximum numbers of connections. Existing connections stay open. */
    public void connectionLimits(int allAddresses, int perAddress) {
        connections.change(allAddresses, perAddress);
    }

    /** The quotas of clients, which all listeners share. */
    public ClientQuotas quotas() {
        return quotas;
    }

    /** Free memory for requests, in bytes. */
    public long requestMemoryFree() {
        return memory.free();
    }

    /** The size of the memory for requests, in bytes. */
    public long requestMemoryMax() {
        return memory.bytesMax();
    }

    /** Changes the size of the memory for requests. Requests in flight keep what they have. Thread-safe. */
    public void resizeRequestMemory(long bytesMax) {
        memory.resize(bytesMax);
    }

    /** The number of open connections. Thread-safe. */
    public int connections() {
        return connections.connections();
    }

    /** Why a connection was refused at a limit within the last seconds; empty if none was. Thread-safe. */
    public Optional<String> refusal() {
        return connections.refusal(System.nanoTime());
    }

    /** The maximum number of connections. Thread-safe. */
    public int maxConnections() {
        return connections.maxConnections();
    }

    /**
     * Sets whether all connections are closed and new ones rejected, so that clients connect to other nodes.
     * Thread-safe.
     */
    public void rejectConnections(boolean away) {
        all.forEach(listener -> listener.rejectConnections(away));
    }

    /** Triggers closing the connections whose login is no longer valid. Thread-safe. */
    public void closeInvalidLogins() {
        all.forEach(KafkaListener::closeInvalidLogins);
    }

    /**
     * Uses other certificates for new connections of a listener. Existing connections stay open. Thread-safe.
     *
     * @param tls Kafka's configs ssl.*, which {@link ListenerSecurity#check} accepts
     */
    public void renewTls(String name, Map<String, Object> tls) {
        named(name).renewTls(tls);
    }

    /** Starts to serve clients. */
    public void start(ApiRegistry registry) {
        all.forEach(listener -> listener.start(registry));
    }

    /**
     * Stops accepting connections and reading requests, waits up to 5 s for requests in flight, closes all connections
     * and stops the threads. Idempotent.
     */
    @Override
    public void close() throws IOException {
        var failed = new IOException("a listener did not close in order");
        for (var listener : all) {
            attempt(listener::drain, failed);
        }
        for (var listener : all) {
            attempt(listener::close, failed);
        }
        largeRequests.shutdownNow();
        otherRequests.shutdownNow();
        quotas.close();
        if (failed.getSuppressed().length > 0) {
            throw failed;
        }
    }

    private static void attempt(Closeable step, IOException failed) {
        try {
            step.close();
        } catch (IOException e) {
            failed.addSuppressed(e);
        }
    }
}
