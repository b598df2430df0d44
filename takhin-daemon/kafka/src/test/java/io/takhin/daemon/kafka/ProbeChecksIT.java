package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.ProducerState;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.ProbeIdentity;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.probe.CoordinatorCheck;
import io.takhin.daemon.kafka.probe.TransactionCheck;
import io.takhin.daemon.kafka.txn.LocalMarkers;
import io.takhin.daemon.kafka.txn.OpenTransactions;
import io.takhin.daemon.kafka.txn.TransactionSettler;
import io.takhin.daemon.kafka.txn.TxnMarker;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The checks of the client probe for coordinators and transactions, on a node with an open transaction. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
@Tag("long")
class ProbeChecksIT {

    @Parameter
    KafkaTestNode.Kind kind;

    @TempDir
    private Path directory;

    private KafkaTestNode node;
    private NodeRequests nodes;
    private KafkaProducer<String, String> producer;
    private Instant now = Instant.now();

    @BeforeEach
    void start() throws Exception {
        node = KafkaTestNode.start(directory, kind);
        nodes = new NodeRequests(node.backend());
        nodes.serve(node.registry());
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "transactional.id",
                        "billing",
                        "transaction.timeout.ms",
                        600_000),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 0, null, "open")).get();
    }

    @AfterEach
    void stop() throws IOException {
        producer.close(Duration.ZERO);
        node.close();
    }

    private TransactionCheck transactions(CoordinatorTopic topic) {
        return new TransactionCheck(
                node.backend(),
                nodes,
                topic,
                node.coordinators().settler(),
                () -> OpenTransactions.of(node.coordinators().transactions()),
                () -> now);
    }

    @Test
    void namesATransactionOnlyWhenItIsOpenBeyondItsTimeout() throws Exception {
        // Given: two runs, because the second one looks the transaction up
        var check = transactions(node.coordinators().transactions().topic());
        check.run();
        check.run();

        // When
        now = now.plus(Duration.ofMinutes(20));
        var message =
                String.valueOf(assertThrows(ProbeException.class, check::run).getMessage());

        // Then
        assertTrue(
                message.contains("\"billing\" is Ongoing beyond its timeout") && message.contains("orders-0"), message);
    }

    /** Opens a transaction in a partition of the topic without its coordinator. */
    private PartitionId openTransaction(int number, long producerId, int epoch) {
        var partition = node.backend().metadata().topic("orders").orElseThrow().partition(number);
        var batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) epoch, 0, new SimpleRecord(new byte[1]));
        assertInstanceOf(
                Outcome.Done.class,
                node.backend()
                        .append(partition, Records.durable(batch.buffer()))
                        .join());
        return partition;
    }

    private ReadResult readCommitted(PartitionId partition) {
        return Records.done(node.backend()
                .read(partition, new ReadRequest(0, 1 << 20, true, Isolation.READ_COMMITTED))
                .join());
    }

    /** Commits the open transaction, and returns its producer after replacing the topic by an empty one. */
    private ActiveProducer commitAndLoseTheLog() throws Exception {
        var backend = node.backend();
        var partition = backend.metadata().topic("orders").orElseThrow().partition(0);
        var open = Records.done(backend.producers(partition).join()).getFirst();
        producer.commitTransaction();
        // The next transaction starts only when the markers of this one are written.
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 1, null, "later")).get();
        Records.done(backend.delete("orders", ChangeOptions.DEFAULT).join());
        Records.done(backend.createTopic(new NewTopic("orders", 2, 1, Map.of()), ChangeOptions.DEFAULT)
                .join());
        return open;
    }

    @Test
    void abortsATransactionThatNoCoordinatorKnows() throws Exception {
        // Given
        var partition = openTransaction(1, 777_777, 0);
        var check = transactions(node.coordinators().transactions().topic());
        check.run();

        // When
        check.run();

        // Then
        var read = readCommitted(partition);
        assertEquals(2, read.lastStableOffset());
        assertEquals(List.of(new ReadResult.AbortedTxn(777_777, 0)), read.aborted());
        assertEquals(
                0, readCommitted(new PartitionId(partition.topicId(), 0)).lastStableOffset(), "it is still running");
    }

    @Test
    void commitsATransactionWhoseMarkerIsLostAfterItsCoordinatorHasMovedOn() throws Exception {
        // Given
        var open = commitAndLoseTheLog();
        var partition = openTransaction(0, open.producerId(), open.epoch());
        var check = transactions(node.coordinators().transactions().topic());
        check.run();

        // When
        check.run();

        // Then
        var read = readCommitted(partition);
        assertEquals(2, read.lastStableOffset());
        assertEquals(List.of(), read.aborted());
    }

    @Test
    void aTransactionInDoubtDoesNotGetTheMarkerOfALaterOne() throws Exception {
        // Given
        var open = commitAndLoseTheLog();
        var partition = openTransaction(0, open.producerId(), open.epoch());
        var backend = node.backend();
        var suspectLogs = new ProducerState(
                open.epoch(), List.of(), 0, open.lastTimestampMs(), ProducerState.Transaction.IN_DOUBT);
        var recovered = (Partitions) Proxy.newProxyInstance(
                Partitions.class.getClassLoader(),
                new Class<?>[] {Partitions.class},
                (_, method, arguments) -> method.getName().equals("producer")
                        ? Optional.of(suspectLogs)
                        : method.invoke(backend, arguments));
        var both = node.coordinators();
        try (var settler =
                new TransactionSettler(recovered, backend, both.transactions().topic())) {
            var markers = settler.start(new LocalMarkers(
                    backend, backend, both.gate(), both.groups().coordinator()));
            var later = new StateLogs.Writer(open.producerId(), (short) (open.epoch() + 2));

            // When
            var error = markers.write(
                            new TopicPartition("orders", 0),
                            new TxnMarker(later, TransactionResult.ABORT, 0, (short) 2))
                    .get();

            // Then
            assertEquals(Errors.NONE, error);
            var read = readCommitted(partition);
            assertEquals(3, read.lastStableOffset());
            assertEquals(List.of(), read.aborted());
        }
    }

    @Test
    void namesATransactionThatItCannotEnd() throws Exception {
        // Given
        openTransaction(1, 777_777, 0);
        var check = transactions(node.coordinators().transactions().topic());
        check.run();
        node.coordinators().settler().close();

        // When
        var message =
                String.valueOf(assertThrows(ProbeException.class, check::run).getMessage());

        // Then
        assertTrue(message.contains("producer 777777 at offset 0 of orders-1 is open in no coordinator"), message);
    }

    @Test
    void anOperatorCanAbortATransactionWithKafkasTool() throws Exception {
        // Given
        openTransaction(1, 777_777, 0);

        // When: the requests of kafka-transactions.sh abort
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            var name = new TopicPartition("orders", 1);
            var open = admin.describeProducers(List.of(name))
                    .partitionResult(name)
                    .get()
                    .activeProducers()
                    .getFirst();
            assertEquals(OptionalLong.of(0), open.currentTransactionStartOffset());
            admin.abortTransaction(new AbortTransactionSpec(
                            name,
                            open.producerId(),
                            (short) open.producerEpoch(),
                            open.coordinatorEpoch().orElse(0)))
                    .all()
                    .get();

            // Then
            assertEquals(
                    OptionalLong.empty(),
                    admin.describeProducers(List.of(name))
                            .partitionResult(name)
                            .get()
                            .activeProducers()
                            .getFirst()
                            .currentTransactionStartOffset());
        }
    }

    @Test
    void failsWhenAShardOfACoordinatorIsNotLoaded() {
        // Given
        var check = loadedCoordinators();

        // When
        node.coordinators().transactions().close();

        // Then
        assertThrows(ProbeException.class, check::run);
    }

    @Test
    void failsWhenTheShareCoordinatorDoesNotAnswer() {
        // Given
        var both = node.coordinators();
        var handlers = new ArrayList<>(both.handlers());
        handlers.addAll(both.shareState().handlers());
        nodes.serve(new ApiRegistry(handlers));
        Records.done(both.shareState().topic().ensure().join());
        var check = loadedCoordinators();

        // When
        both.shareState().close();

        // Then
        var message =
                String.valueOf(assertThrows(ProbeException.class, check::run).getMessage());
        assertTrue(message.startsWith("the coordinator of __share_group_state-"), message);
    }

    /** The check of the coordinators, once it passes. */
    private CoordinatorCheck loadedCoordinators() {
        var both = node.coordinators();
        var check = new CoordinatorCheck(
                node.backend(),
                nodes,
                both.groups().topic(),
                both.transactions().topic(),
                both.shareState().topic());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!passes(check)) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out waiting for the shards to be loaded");
        }
        return check;
    }

    private static boolean passes(ProbeCheck.Action check) {
        try {
            check.run();
            return true;
        } catch (ProbeException | InterruptedException e) {
            return false;
        }
    }

    @Test
    void closesAConnectionThatUsesTheProbesSecretForOtherRequests() throws IOException {
        // Given
        var request = MetadataRequest.Builder.allTopics().build();
        var body = request.serializeWithHeader(
                new RequestHeader(ApiKeys.METADATA, request.version(), ProbeIdentity.SECRET, 1));
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body);

        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), node.listener().port())) {
            // When
            socket.getOutputStream().write(frame.array());

            // Then
            assertEquals(-1, socket.getInputStream().read());
        }
    }
}
