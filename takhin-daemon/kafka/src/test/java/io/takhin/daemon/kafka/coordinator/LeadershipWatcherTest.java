package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

/** Only events make the watcher look at the partitions: each step waits for the calls that follow from one event. */
class LeadershipWatcherTest {

    private static final TopicId FIRST = new TopicId(1, 1);
    private static final TopicId SECOND = new TopicId(1, 2);

    private final BlockingQueue<String> calls = new ArrayBlockingQueue<>(100);
    private final Map<PartitionId, Outcome<PartitionLeader>> leaders = new ConcurrentHashMap<>();
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile Consumer<MetadataImage> onMetadata = _ -> {};
    private volatile Consumer<PartitionId> onLeadership = _ -> {};
    private final PartitionLoads loads = new PartitionLoads("state");
    private LeadershipWatcher watcher;

    @BeforeEach
    @SuppressWarnings("unchecked") // the types of the port
    void start() {
        var backend = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "metadata" -> image;
                    case "leader" -> leaders.getOrDefault(arguments[0], Outcome.reject(Reason.NOT_READY, "not open"));
                    case "onMetadata" -> {
                        onMetadata = (Consumer<MetadataImage>) arguments[0];
                        yield (Subscription) () -> {};
                    }
                    case "onLeadership" -> {
                        onLeadership = (Consumer<PartitionId>) arguments[0];
                        yield (Subscription) () -> {};
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        var topic = new CoordinatorTopic(backend, new KafkaTopicConfigRules(Map.of()), "state", 2, Map.of());
        watcher = new LeadershipWatcher(backend, topic, new Recorded(), loads, "takhin-test-watcher");
        watcher.start();
    }

    @AfterEach
    void stop() {
        watcher.close();
        assertNull(calls.poll());
    }

    private void create(TopicId id) {
        var topic = new TopicState(id, "state", List.of(0, 0), 1, new TreeMap<>(), 5, new ReplicaAssignment(List.of()));
        image = image.with(new MetadataEvent.TopicCreated(topic));
        onMetadata.accept(image);
    }

    private void lead(TopicId topic, int partition, boolean here, int epoch) {
        change(topic, partition, Outcome.done(new PartitionLeader(here, epoch)));
    }

    private void change(TopicId topic, int partition, Outcome<PartitionLeader> leader) {
        var id = new PartitionId(topic, partition);
        leaders.put(id, leader);
        onLeadership.accept(id);
    }

    private void assertCalls(String... expected) throws InterruptedException {
        for (var call : expected) {
            assertEquals(call, calls.poll(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void loadsAndUnloadsShardsAfterElections() throws InterruptedException {
        create(FIRST);
        assertCalls("created 2");
        lead(FIRST, 1, true, 4);
        assertCalls("elected 1 in 4");
        lead(FIRST, 1, true, 6);
        assertCalls("resigned 1", "elected 1 in 6");
        lead(FIRST, 1, false, 7);
        assertCalls("resigned 1");
    }

    @Test
    void unloadsTheShardOfAReplicaThatIsOffline() throws InterruptedException {
        create(FIRST);
        lead(FIRST, 0, true, 4);
        assertCalls("created 2", "elected 0 in 4");
        change(FIRST, 0, Outcome.reject(Reason.STORAGE_FAILED, "offline"));
        assertCalls("resigned 0");
        lead(FIRST, 0, true, 4);
        assertCalls("elected 0 in 4");
    }

    @Test
    void startsAgainWhenTheTopicIsDeletedAndCreatedAgain() throws InterruptedException {
        create(FIRST);
        lead(FIRST, 0, true, 4);
        assertCalls("created 2", "elected 0 in 4");
        image = image.with(new MetadataEvent.TopicDeleted(FIRST));
        onMetadata.accept(image);
        assertCalls("resigned 0");
        create(SECOND);
        assertCalls("created 2");
        lead(SECOND, 0, true, 4);
        assertCalls("elected 0 in 4");
    }

    @Test
    void loadsAShardAgainOnRequest() throws InterruptedException {
        create(FIRST);
        lead(FIRST, 0, true, 4);
        assertCalls("created 2", "elected 0 in 4");
        watcher.reload(0);
        assertCalls("resigned 0", "elected 0 in 4");
    }

    @Test
    void loadsAFailedShardAgainOnlyAfterItsBackoffOrAChangeOfItsReplica() throws InterruptedException {
        // Given
        create(FIRST);
        lead(FIRST, 0, true, 4);
        assertCalls("created 2", "elected 0 in 4");
        lead(FIRST, 1, true, 4);
        assertCalls("elected 1 in 4");
        loads.retries().failed(0, new IOException("damaged"), Level.WARN, Duration.ofHours(1));

        // When
        watcher.reload(0);
        watcher.reload(1);

        // Then
        assertCalls("resigned 1", "elected 1 in 4");
        lead(FIRST, 0, true, 4);
        assertCalls("resigned 0", "elected 0 in 4");
    }

    private final class Recorded implements LeadershipWatcher.Shards {

        @Override
        public void created(int partitions) {
            calls.add("created " + partitions);
        }

        @Override
        public void elected(int partition, int leaderEpoch) {
            calls.add("elected " + partition + " in " + leaderEpoch);
        }

        @Override
        public void resigned(int partition) {
            calls.add("resigned " + partition);
        }
    }
}
