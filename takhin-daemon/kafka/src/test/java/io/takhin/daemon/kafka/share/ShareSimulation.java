package io.takhin.daemon.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.fetch.SliceRecords;
import io.takhin.daemon.kafka.group.EffectiveConfigs;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import kafka.server.share.RecordLocks;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.jspecify.annotations.Nullable;

/**
 * One share partition with real sessions and Kafka's state machine, on the caller's thread. Reads of the log and writes
 * of the state stay pending until the caller completes them, in an order that the seed decides. Each delivery is
 * checked: it contains its records, and none of them is aborted or has a confirmed acceptance. {@link #drain} checks
 * that no record is left behind.
 */
final class ShareSimulation implements AutoCloseable {

    static final int LOCKS_MAX = 100;

    private static final String GROUP = "workers";
    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final PartitionId ID = new PartitionId(TopicIds.id(TOPIC), 0);
    private static final int DELIVERIES_MAX = 5;
    private static final int FETCHES_MAX = 50_000;
    private static final byte GAP = 0;
    private static final ConsumerGroupsConfig DEFAULTS = ConfigLoader.load(
                    new ConfigSources(null, true, Map.of("--data-dir", "unused"), Map.of()))
            .configuration()
            .groups();

    final SimulatedQueue log = new SimulatedQueue();

    private final Random random;
    private final boolean readsCommitted;
    private final ShareNode node;
    private final LedPartitions partitions;
    private final List<Member> members = new ArrayList<>();
    private final ManualTimer timer = new ManualTimer();

    /** The tasks of the share thread that are due, and those that are scheduled. */
    private final Queue<Runnable> due = new ArrayDeque<>();

    private final List<Runnable> scheduled = new ArrayList<>();

    /** The reads and writes that have not completed. */
    private final List<Runnable> pending = new ArrayList<>();

    /** The offsets whose acceptance or rejection is confirmed. */
    private final Set<Long> done = new HashSet<>();

    /** The offsets that need no further delivery, whether that is confirmed or not. */
    private final Set<Long> perhapsDone = new HashSet<>();

    private final List<CompletableFuture<?>> checks = new ArrayList<>();
    private int leaderEpoch = 1;
    private long storedStart;
    private List<PersisterStateBatch> storedRanges = List.of();
    private boolean woken;

    /**
     * Starts with an empty log.
     *
     * @param memoryBytes the memory for sessions and locks
     */
    @SuppressWarnings({"NullAway", "FutureReturnValueIgnored"}) // No dead-letter topic; a fake returns a future.
    ShareSimulation(Random random, boolean readsCommitted, long memoryBytes) {
        this.random = random;
        this.readsCommitted = readsCommitted;
        var backend = fake(Backend.class, (method, _) -> switch (method) {
            case "metadata" -> MetadataImage.EMPTY;
            case "leader" -> Outcome.done(new PartitionLeader(true, leaderEpoch));
            case "status" -> Outcome.done(log.status(leaderEpoch));
            default -> throw new UnsupportedOperationException(method);
        });
        var records = fake(RecordBatches.class, (_, arguments) -> {
            var result = log.read((ReadRequest) arguments[1]);
            return later().thenApply(_ -> result);
        });
        var thread = fake(ScheduledExecutorService.class, (method, arguments) -> {
            (method.equals("execute") ? due : scheduled).add((Runnable) arguments[0]);
            return null;
        });
        var settings = EffectiveConfigs.of(backend, DEFAULTS);
        settings.updateGroupConfig(
                GROUP,
                Utils.mkProperties(Map.of(
                        "share.record.lock.duration.ms",
                        "3600000",
                        "share.delivery.count.limit",
                        Integer.toString(DELIVERIES_MAX),
                        "share.partition.max.record.locks",
                        Integer.toString(LOCKS_MAX),
                        "share.isolation.level",
                        readsCommitted ? "read_committed" : "read_uncommitted")));
        var counts = new ShareCounts();
        var locks = new RecordLocks.Environment(
                settings.share(), new ShareGroupConfigProvider(settings), timer, new LockMetrics(counts));
        this.node = new ShareNode(
                backend,
                records,
                new Coordinator(),
                settings,
                locks,
                null,
                new LockMemory(memoryBytes),
                counts,
                thread);
        this.partitions = new LedPartitions(node);
    }

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], @Nullable Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> answer.apply(method.getName(), arguments)));
    }

    private CompletableFuture<Boolean> later() {
        var future = new CompletableFuture<Boolean>();
        pending.add(() -> future.complete(true));
        return future;
    }

    Member member(ShareAcquireMode mode, int recordsMax, int bytesMax) {
        var member =
                new Member("member-" + members.size(), new Demand(mode, recordsMax, recordsMax, 1, bytesMax, true));
        members.add(member);
        return member;
    }

    /** Completes one pending read or write. */
    void step() {
        runOne(pending);
    }

    /** Runs one task that waits for its time. */
    void tick() {
        runOne(scheduled);
    }

    private void runOne(List<Runnable> tasks) {
        runDue();
        if (!tasks.isEmpty()) {
            tasks.remove(random.nextInt(tasks.size())).run();
        }
        runDue();
    }

    private void runDue() {
        while (!due.isEmpty()) {
            due.remove().run();
        }
        checks.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        checks.removeIf(CompletableFuture::isDone);
    }

    /** Completes all reads and writes. */
    void settle() {
        do {
            step();
        } while (!pending.isEmpty());
    }

    /** All locks are lost, and pending writes are fenced. */
    void changeLeader() {
        leaderEpoch++;
        members.forEach(member -> member.held.clear());
    }

    void expireLocks() {
        var expired = List.copyOf(timer.tasks);
        timer.tasks.clear();
        expired.stream().filter(task -> !task.isCancelled()).forEach(TimerTask::run);
        expired.forEach(TimerTask::cancel);
    }

    /** Lets a member accept all that it gets, while no lock expires. It must reach the end of the log. */
    void drain(Member reader) {
        settle();
        members.forEach(member -> member.acknowledge(_ -> AcknowledgeType.ACCEPT));
        settle();
        int fetches = 0;
        do {
            assertTrue(fetches++ < FETCHES_MAX, "the share partition is busy without progress");
            woken = false;
            reader.fetch();
            settle();
            woken |= !reader.held.isEmpty() || partitions.find(GROUP, ID).isEmpty();
            reader.acknowledge(_ -> AcknowledgeType.ACCEPT);
            while (!pending.isEmpty() || !scheduled.isEmpty()) {
                settle();
                tick();
            }
        } while (woken);
        for (long offset = log.start(); offset < log.end(); offset++) {
            boolean deliverable = log.recordAt(offset)
                    .filter(batch -> !readsCommitted || !log.isAborted(batch))
                    .isPresent();
            assertTrue(!deliverable || perhapsDone.contains(offset), "offset " + offset + " is not delivered");
        }
        assertEquals(log.end(), storedStart, "the stored start offset");
    }

    @Override
    public void close() {
        timer.tasks.forEach(TimerTask::cancel);
        Utils.closeQuietly(timer, "the timer");
    }

    /** A member with a session. Like Kafka's client, it fetches only after it has acknowledged what it has. */
    final class Member {
        private final String name;
        private final Demand demand;
        private final SortedSet<Long> held = new TreeSet<>();

        @SuppressWarnings("UnnecessaryLambda") // The same object subscribes for each fetch.
        private final Runnable wake = () -> woken = true;

        private ShareSession session;
        private boolean fetching;

        private Member(String name, Demand demand) {
            this.name = name;
            this.demand = demand;
            this.session = session();
        }

        private ShareSession session() {
            return new ShareSession(GROUP, name, name, InetAddress.getLoopbackAddress(), partitions, node.memory());
        }

        /** Starts a fetch, unless the member is busy. */
        void fetch() {
            if (!fetching && held.isEmpty()) {
                session.partition("jobs", ID).ifPresent(partition -> {
                    fetching = true;
                    var _ = partition.onAvailable(wake);
                    checks.add(partition.acquire(session, demand).thenAccept(this::receive));
                });
                runDue();
            }
        }

        /** Completes a fetch, also if the share partition has to be loaded first, and returns the offsets. */
        List<Long> take() {
            for (int attempt = 0; attempt < 2; attempt++) {
                fetch();
                settle();
            }
            return List.copyOf(held);
        }

        private void receive(Delivery delivery) {
            fetching = false;
            assertFalse(delivery.error().is(Errors.UNKNOWN_SERVER_ERROR), "the share partition has failed");
            var sent = sentBatches(delivery);
            for (var range : delivery.acquired()) {
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    held.add(offset);
                    var batch = log.recordAt(offset).orElse(null);
                    if (batch != null) {
                        assertTrue(sent.contains(batch.first()), "offset " + offset + " is locked, but not sent");
                        assertFalse(done.contains(offset), "offset " + offset + " is delivered again");
                        assertFalse(readsCommitted && log.isAborted(batch), "offset " + offset + " is aborted");
                    }
                    if (range.deliveryCount() == DELIVERIES_MAX) {
                        perhapsDone.add(offset);
                    }
                }
            }
        }

        private static Set<Long> sentBatches(Delivery delivery) {
            var firsts = new HashSet<Long>();
            if (delivery.records() instanceof SliceRecords(var slice, var start, var size)) {
                var bytes = ByteBuffer.allocate(size);
                try {
                    slice.read(bytes, start);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                MemoryRecords.readableRecords(bytes.flip()).batches().forEach(batch -> firsts.add(batch.baseOffset()));
            }
            return firsts;
        }

        /** Starts to acknowledge all records that the member has. */
        void acknowledge(LongFunction<AcknowledgeType> verdict) {
            var ranges = new ArrayList<ShareAcknowledgementBatch>();
            var finished = new ArrayList<Long>();
            for (long offset : held) {
                byte type = log.recordAt(offset).isEmpty() ? GAP : verdict.apply(offset).id;
                if (type != AcknowledgeType.RELEASE.id) {
                    finished.add(offset);
                }
                boolean continues = !ranges.isEmpty()
                        && ranges.getLast().lastOffset() == offset - 1
                        && ranges.getLast().acknowledgeTypes().getFirst() == type;
                long first = continues ? ranges.removeLast().firstOffset() : offset;
                ranges.add(new ShareAcknowledgementBatch(first, offset, List.of(type)));
            }
            held.clear();
            perhapsDone.addAll(finished);
            partitions
                    .find(GROUP, ID)
                    .filter(_ -> !ranges.isEmpty())
                    .ifPresent(partition ->
                            checks.add(partition.acknowledge(name, ranges).thenAccept(error -> {
                                if (error.isSuccess()) {
                                    done.addAll(finished);
                                }
                            })));
            runDue();
        }

        /** Closes its session, which releases its records, and opens another one. */
        void reconnect() {
            held.clear();
            checks.add(session.close());
            session = session();
            runDue();
        }
    }

    /** Merges the writes as the share coordinator does. */
    private final class Coordinator extends NoOpStatePersister {
        @Override
        public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters parameters) {
            var state = PartitionFactory.newPartitionAllData(0, 0, storedStart, Errors.NONE.code(), "", storedRanges);
            return CompletableFuture.completedFuture(new ReadShareGroupStateResult.Builder()
                    .setTopicsData(List.of(new TopicData<>(TOPIC, List.of(state))))
                    .build());
        }

        @Override
        public CompletableFuture<WriteShareGroupStateResult> writeState(WriteShareGroupStateParameters parameters) {
            var write = parameters
                    .groupTopicPartitionData()
                    .topicsData()
                    .getFirst()
                    .partitions()
                    .getFirst();
            return later().thenApply(_ -> {
                var error = write.leaderEpoch() == leaderEpoch ? Errors.NONE : Errors.FENCED_LEADER_EPOCH;
                if (error == Errors.NONE) {
                    storedStart = Math.max(storedStart, write.startOffset());
                    storedRanges = new PersisterStateBatchCombiner(storedRanges, write.stateBatches(), storedStart)
                            .combineStateBatches();
                }
                var result = PartitionFactory.newPartitionErrorData(0, error.code(), "");
                return new WriteShareGroupStateResult.Builder()
                        .setTopicsData(List.of(new TopicData<>(TOPIC, List.of(result))))
                        .build();
            });
        }
    }

    /** Its clock is never advanced. Kafka's tasks count as cancelled unless they are in a real timer. */
    @SuppressWarnings("try") // It never starts its thread.
    private static final class ManualTimer extends SystemTimer {
        private final List<TimerTask> tasks = new ArrayList<>();

        ManualTimer() {
            super("locks");
        }

        @Override
        public void add(TimerTask task) {
            if (task.delayMs == 0) {
                task.run();
            } else {
                super.add(task);
                tasks.add(task);
            }
        }
    }
}
