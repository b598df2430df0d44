package io.takhin.daemon.kafka.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.PartitionLeader;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.junit.jupiter.api.Test;

/** When a node writes a marker, and when it refuses or omits it. */
class MarkersTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int COORDINATOR_EPOCH = 7;

    private final MetadataImage latest = MetadataImage.EMPTY.with(new MetadataEvent.TopicCreated(new TopicState(
            new TopicId(1, 2), "t", List.of(0), 1, new TreeMap<>(), 5, new ReplicaAssignment(List.of()))));
    private MetadataImage applied = latest;
    private Outcome<MetadataImage> refreshed = Outcome.done(latest);
    private boolean leads = true;
    private int appended;

    /** A partition with a producer of epoch 3 whose last transaction the coordinator of epoch 7 ended. */
    private Backend backend() {
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, _) -> switch (method.getName()) {
                    case "metadata" -> applied;
                    case "topic" -> CompletableFuture.completedFuture(refreshed.flatMap(image -> image.existing("t")));
                    case "leader" -> Outcome.done(new PartitionLeader(leads, 1));
                    case "transactionalProducers" ->
                        CompletableFuture.completedFuture(Outcome.done(
                                List.of(new ActiveProducer(1, 3, 0, 0, COORDINATOR_EPOCH, OptionalLong.of(10)))));
                    case "append" -> {
                        appended++;
                        yield CompletableFuture.completedFuture(Outcome.done(new Appended(10, 11, -1, 0, false)));
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private Errors write(int producerEpoch, int coordinatorEpoch, int version) throws Exception {
        var backend = backend();
        var groups = (GroupCoordinator) Proxy.newProxyInstance(
                GroupCoordinator.class.getClassLoader(), new Class<?>[] {GroupCoordinator.class}, (_, method, _) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        var gate = new TransactionGate(backend, (_, _, _, _) -> CompletableFuture.completedFuture(Errors.NONE));
        return new LocalMarkers(backend, backend, gate, groups)
                .write(PARTITION, marker(producerEpoch, coordinatorEpoch, version))
                .get(10, TimeUnit.SECONDS);
    }

    private static TxnMarker marker(int producerEpoch, int coordinatorEpoch, int version) {
        return new TxnMarker(
                new Writer(1, (short) producerEpoch), TransactionResult.COMMIT, coordinatorEpoch, (short) version);
    }

    @Test
    void refusesAMarkerOfAnEarlierCoordinator() throws Exception {
        // When
        var error = write(3, COORDINATOR_EPOCH - 1, 1);

        // Then
        assertEquals(Errors.TRANSACTION_COORDINATOR_FENCED, error);
        assertEquals(0, appended);
    }

    @Test
    void endsTheNextTransactionOfAClientThatKeepsItsEpoch() throws Exception {
        // When
        var error = write(3, COORDINATOR_EPOCH, 1);

        // Then
        assertEquals(Errors.NONE, error);
        assertEquals(1, appended);
    }

    @Test
    void omitsAMarkerWhoseEpochIsKnown() throws Exception {
        // When
        var error = write(3, COORDINATOR_EPOCH, 2);

        // Then
        assertEquals(Errors.NONE, error);
        assertEquals(0, appended);
    }

    @Test
    void refusesMarkersWhileItMayLackEarlierOnes() throws Exception {
        // Given
        leads = false;

        // When
        var error = write(4, COORDINATOR_EPOCH, 2);

        // Then
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, error);
        assertEquals(0, appended);
    }

    private Errors route() throws Exception {
        TxnMarkers unreachable = (_, _) -> {
            throw new UnsupportedOperationException();
        };
        return new RoutedMarkers(backend(), unreachable, (_, _, _) -> unreachable.write(PARTITION, marker(3, 7, 1)))
                .write(PARTITION, marker(3, 7, 1))
                .get(10, TimeUnit.SECONDS);
    }

    @Test
    void retriesAMarkerForATopicThatThisNodeDoesNotKnowYet() throws Exception {
        // Given
        applied = MetadataImage.EMPTY;

        // When
        var known = route();
        refreshed = Outcome.reject(Reason.NOT_READY, "no majority");
        var unconfirmed = route();

        // Then
        assertEquals(Errors.LEADER_NOT_AVAILABLE, known);
        assertEquals(Errors.LEADER_NOT_AVAILABLE, unconfirmed);
    }

    @Test
    void skipsTheMarkersOfADeletedTopic() throws Exception {
        // Given
        applied = MetadataImage.EMPTY;
        refreshed = Outcome.done(MetadataImage.EMPTY);

        // When
        var error = route();

        // Then
        assertEquals(Errors.NONE, error);
    }
}
