package io.takhin.daemon.kafka.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a consumer hears that reads from a follower, and from a leader that is not in its rack (KIP-392). */
@Timeout(60)
class FollowerFetchTest {

    private static final int EPOCH = 7;
    private static final FetchKey KEY = new FetchKey(Uuid.ZERO_UUID, "t", 0);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private volatile long highWatermark = 5;
    private volatile boolean leads;
    private boolean isFollowerAlive = true;
    private boolean isOlderSegment;
    private int bytesMin = 1;
    private volatile Runnable signal = () -> {};

    private record Bytes(int sizeBytes) implements RecordSlice {
        @Override
        public long transferTo(WritableByteChannel target, long position, int count) {
            return 0;
        }

        @Override
        public void read(ByteBuffer target, int position) {}
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    private Backend backend() {
        var topic = new TopicState(
                new TopicId(1, 2), "t", List.of(0), 1, new TreeMap<>(), 5, new ReplicaAssignment(List.of()));
        var metadata = MetadataImage.EMPTY.with(new MetadataEvent.TopicCreated(topic));
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "metadata" -> metadata;
                    case "nodeId" -> 1;
                    case "nodes" -> List.of(node(1, "x", true), node(2, "y", isFollowerAlive), node(3, "y", true));
                    case "cluster" -> new ClusterView("c", 1, OptionalInt.of(1), List.of(node(2, "y", true)), true, "");
                    case "leader" -> Outcome.done(new PartitionLeader(leads, EPOCH));
                    case "status" ->
                        Outcome.done(new PartitionStatus(
                                OptionalInt.of(leads ? 1 : 2),
                                EPOCH,
                                List.of(1, 2, 3),
                                List.of(1, 2),
                                2,
                                highWatermark,
                                highWatermark,
                                0));
                    case "read" -> CompletableFuture.completedFuture(read((ReadRequest) arguments[1]));
                    case "onAppend" -> {
                        signal = (Runnable) arguments[1];
                        yield (Subscription) () -> {};
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** As a replica reads: a follower has nothing beyond its high watermark. */
    private Outcome<ReadResult> read(ReadRequest request) {
        long end = highWatermark;
        return request.offset() < 2 || (leads && request.offset() > end)
                ? Outcome.reject(Reason.OFFSET_OUT_OF_RANGE, "not in the log")
                : Outcome.done(new ReadResult(
                        new Bytes(request.offset() < end ? 100 : 0),
                        2,
                        end,
                        end,
                        List.of(),
                        Expirations.NONE,
                        isOlderSegment));
    }

    private CompletableFuture<List<FetchedPartition>> fetch(
            ReplicaChoice replicas, long offset, int epoch, long waitMs) {
        return new FetchSource(
                        backend(),
                        backend(),
                        replicas,
                        List.of(new RequestedPartition(KEY, new FetchPosition(offset, 1000, epoch))),
                        new FetchLimits(bytesMin, 1000, waitMs, Isolation.READ_UNCOMMITTED))
                .poll(executor);
    }

    private Errors error(ReplicaChoice replicas, long offset, int epoch) throws Exception {
        var fetched = fetch(replicas, offset, epoch, 20).get(30, TimeUnit.SECONDS);
        return Errors.forCode(fetched.getFirst().data().errorCode());
    }

    private ReplicaChoice inRack(String rack) {
        return ReplicaChoice.closest(backend(), rack, new ListenerName("default"));
    }

    private static ClusterView.Node node(int id, String rack, boolean alive) {
        return new ClusterView.Node(id, "", "host:" + id, "", true, alive, "", 0, Map.of(), rack, Map.of());
    }

    @Test
    void namesTheLeaderWithTheRackThatMetadataHas() {
        // Given
        var context = TestContexts.of(ApiKeys.FETCH, (short) 16);
        var refused = FetchedPartition.refused(KEY, Errors.NOT_LEADER_OR_FOLLOWER);

        // When
        var reply = (Reply.Answer) new FetchResponseBuilder(backend()).of(context, 0, List.of(refused));

        // Then
        var leader = ((FetchResponse) reply.response()).data().nodeEndpoints().find(2);
        assertEquals(
                Brokers.of(backend().cluster(), context.listenerName),
                List.of(new Node(leader.nodeId(), leader.host(), leader.port(), leader.rack())));
    }

    @Test
    void waitsForTheMinimumSizeOnlyInTheLastSegment() throws Exception {
        // Given
        bytesMin = 500;
        var inLast = fetch(inRack(""), 3, EPOCH, 600_000);
        assertThrows(TimeoutException.class, () -> inLast.get(100, TimeUnit.MILLISECONDS));

        // When
        isOlderSegment = true;
        var inOlder = fetch(inRack(""), 3, EPOCH, 600_000);

        // Then
        assertEquals(100, inOlder.get(30, TimeUnit.SECONDS).getFirst().sizeBytes());
    }

    @Test
    void namesNoFollowerThatTheClientCannotReach() {
        var partition = new PartitionId(new TopicId(1, 2), 0);
        leads = true;
        assertTrue(inRack("y").preferred(partition, 2).isPresent());
        assertEquals(
                Optional.empty(),
                ReplicaChoice.closest(backend(), "y", new ListenerName("other")).preferred(partition, 2));
        isFollowerAlive = false;
        assertEquals(Optional.empty(), inRack("y").preferred(partition, 2));
    }

    @Test
    void servesFromAFollowerThoseWhoExpectItAndAtTheSameEpoch() throws Exception {
        assertEquals(Errors.NONE, error(inRack(""), 3, -1));
        assertEquals(Errors.NONE, error(inRack("x"), 3, EPOCH));
        assertEquals(Errors.FENCED_LEADER_EPOCH, error(inRack("x"), 3, EPOCH - 1));
        assertEquals(Errors.UNKNOWN_LEADER_EPOCH, error(inRack("x"), 3, EPOCH + 1));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, error(ReplicaChoice.leader(backend()), 3, -1));
    }

    @Test
    void tellsReadersApartThatAreAheadOfAFollowerAndBehindItsStart() throws Exception {
        assertEquals(Errors.OFFSET_NOT_AVAILABLE, error(inRack("x"), 9, EPOCH));
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(inRack("x"), 1, EPOCH));
    }

    @Test
    void waitsForAFollowerThatLags() throws Exception {
        // Given
        var fetched = fetch(inRack("x"), 9, EPOCH, 30_000);
        assertFalse(fetched.isDone());

        // When
        highWatermark = 12;
        signal.run();

        // Then
        var partition = fetched.get(30, TimeUnit.SECONDS).getFirst();
        assertEquals(Errors.NONE.code(), partition.data().errorCode());
        assertEquals(100, partition.sizeBytes());
    }

    @Test
    void sendsAConsumerFromTheLeaderToAFollowerInItsRackThatIsInSync() throws Exception {
        // Given
        leads = true;

        // When
        var other =
                fetch(inRack("y"), 3, EPOCH, 30_000).get(30, TimeUnit.SECONDS).getFirst();
        var same =
                fetch(inRack("x"), 3, EPOCH, 30_000).get(30, TimeUnit.SECONDS).getFirst();
        var nowhere =
                fetch(inRack("z"), 3, EPOCH, 30_000).get(30, TimeUnit.SECONDS).getFirst();

        // Then
        assertEquals(2, other.data().preferredReadReplica());
        assertEquals(0, other.sizeBytes());
        assertEquals(-1, same.data().preferredReadReplica());
        assertEquals(100, same.sizeBytes());
        assertEquals(-1, nowhere.data().preferredReadReplica());
        // Only the leader knows whether an offset is out of range.
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(inRack("y"), 9, EPOCH));
    }
}
