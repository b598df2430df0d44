package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A Kafka producer whose every EndTxn request reaches the coordinator a second time, in the middle of the producer's
 * next transaction. A network does that if it delays a request that the client then retries. Without KIP-890 the late
 * request ends the wrong transaction, as Jepsen's analysis of Bufstream 0.1.0 has shown.
 *
 * <p>Each transaction writes its number to one partition before that delivery, and to another one after it. Two commits
 * alternate with two aborts, so that each kind of request meets each kind of transaction.
 */
final class DelayedEndTxn implements AutoCloseable {

    private static final String TOPIC = "delayed-ends";
    private static final int PARTITIONS = 2;
    private static final short KIP_890_VERSION = 5;
    private static final int DELIVERY_TIMEOUT_MS = 2000;
    private static final long PAUSE_MS = 400;

    private final ProcessCluster cluster;
    private final String bootstrap;
    private final AtomicReference<EndTxnRequest> lastEnd = new AtomicReference<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile int transactionsMin = Integer.MAX_VALUE;
    private volatile boolean closed;

    // The thread writes the following fields, and others read them after it has ended.
    private final List<String> committed = new ArrayList<>();
    private final Set<String> inDoubt = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    /** How often a coordinator has answered a late commit or abort. */
    private final Map<String, Integer> deliveries = new TreeMap<>();

    private int number;

    /** Creates the topic and starts the producer. */
    DelayedEndTxn(ProcessCluster cluster, int replicas) {
        this.cluster = cluster;
        this.bootstrap = cluster.bootstrap();
        cluster.createTopic(TOPIC, PARTITIONS, replicas, Map.of());
        var _ = ended.completeAsync(
                () -> {
                    while (!closed && !isFinished()) {
                        runProducer();
                    }
                    return null;
                },
                Thread.ofPlatform().daemon().name("takhin-delayed-end-txn")::start);
    }

    /** The last transaction is a commit, so that a reader knows when it has seen all outcomes. */
    private boolean isFinished() {
        return number >= transactionsMin && committed.contains(String.valueOf(number - 1));
    }

    /** Works until the run ends, or a failure calls for a new producer. */
    private void runProducer() {
        Map<String, Object> config = Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                TOPIC,
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                10_000,
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                60_000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            captureEnds(producer);
            producer.initTransactions();
            lastEnd.set(null);
            while (!closed && !isFinished()) {
                transaction(producer);
                Faults.elapse(PAUSE_MS);
            }
        } catch (KafkaException | ExecutionException e) {
            // The next producer aborts the transaction, unless its commit has arrived.
        } catch (InterruptedException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void transaction(KafkaProducer<String, String> producer) throws ExecutionException, InterruptedException {
        boolean commits = number % 4 < 2;
        var value = String.valueOf(number++);
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
        var late = lastEnd.get();
        var answer = late == null ? Optional.<Errors>empty() : deliver(late, producer);
        // A deposed coordinator may confirm the old transaction again. That is wrong only if this one can't continue.
        var suspicion = "a late EndTxn was accepted, and transaction " + value + " failed";
        if (answer.equals(Optional.of(Errors.NONE))) {
            problems.add(suspicion);
        }
        var _ = producer.send(new ProducerRecord<>(TOPIC, 1, null, value)).get();
        if (commits) {
            inDoubt.add(value);
            producer.commitTransaction();
            inDoubt.remove(value);
            committed.add(value);
        } else {
            producer.abortTransaction();
        }
        problems.remove(suspicion);
    }

    /** Sends a request to the coordinator on a new connection. Returns empty if a fault has prevented a decision. */
    private Optional<Errors> deliver(EndTxnRequest late, KafkaProducer<String, String> producer) {
        assertTrue(late.version() >= KIP_890_VERSION, "the producer does not use KIP-890");
        var any = producer.partitionsFor(TOPIC).getFirst().leader();
        if (any == null) {
            return Optional.empty();
        }
        try {
            var find = new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                            .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                            .setCoordinatorKeys(List.of(TOPIC)))
                    .build();
            var coordinator = ((FindCoordinatorResponse) call(any.host(), any.port(), find))
                    .coordinators()
                    .getFirst();
            if (coordinator.errorCode() != Errors.NONE.code()) {
                return Optional.empty();
            }
            var error = ((EndTxnResponse) call(coordinator.host(), coordinator.port(), late)).error();
            if (error.exception() instanceof RetriableException) {
                return Optional.empty();
            }
            deliveries.merge(late.data().committed() ? "commit" : "abort", 1, Integer::sum);
            return Optional.of(error);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static AbstractResponse call(String host, int port, AbstractRequest request) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), DELIVERY_TIMEOUT_MS);
            var client = new RawClient(socket);
            socket.setSoTimeout(DELIVERY_TIMEOUT_MS);
            client.send(request, 1);
            return RawClient.parse(client.receive(), request.apiKey(), request.version(), 1);
        }
    }

    /**
     * Keeps each EndTxn request that a producer passes to its network client. A proxy in front of the nodes would not
     * see them, because the producer connects to the addresses that the nodes advertise.
     */
    private void captureEnds(KafkaProducer<String, String> producer) throws ReflectiveOperationException {
        var sender = field(producer, "sender").get(producer);
        var field = field(sender, "client");
        var network = field.get(sender);
        var type = KafkaClient.class;
        field.set(sender, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (method.getName().equals("send")
                    && ((ClientRequest) args[0]).requestBuilder() instanceof EndTxnRequest.Builder end) {
                lastEnd.set(end.build());
            }
            try {
                return method.invoke(network, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /**
     * Ends the producer after at least five transactions. Checks that late commits and late aborts were delivered, and
     * that a consumer reads exactly the committed transactions, each of them whole. Returns the numbers.
     */
    String check() {
        transactionsMin = 5;
        cluster.await("the last transaction is committed", ended::isDone);
        ended.join();
        assertEquals(List.of(), problems);
        assertEquals(Set.of("abort", "commit"), deliveries.keySet(), "the late requests that were delivered");
        try (var reader = new FollowingReader(TOPIC, PARTITIONS, cluster.bootstrap(), true)) {
            cluster.await(
                    () -> "the last transaction is read, " + reader.problems(),
                    () -> reader.values().stream().allMatch(values -> values.contains(committed.getLast())));
            var first = List.copyOf(reader.values().getFirst());
            assertEquals(first, List.copyOf(reader.values().getLast()), "the two halves of the transactions");
            assertEquals(
                    committed,
                    first.stream().filter(value -> !inDoubt.contains(value)).toList());
        }
        return "late EndTxn requests in " + number + " transactions: " + deliveries;
    }

    @Override
    public void close() {
        closed = true;
    }
}
