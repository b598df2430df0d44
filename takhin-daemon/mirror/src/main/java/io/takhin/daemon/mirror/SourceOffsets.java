package io.takhin.daemon.mirror;

import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.mirror.OffsetFetches.Fetched;
import io.takhin.daemon.mirror.SourceConsumerGroups.SourceGroup;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the committed offsets in mirrored topics follow those at the source, in three steps: it reads them all,
 * advances the {@link CoveredOffsets}, and runs an {@link OffsetUpdate}. Used by one thread at a time.
 *
 * <p>Consumer groups are handled in batches by several lanes, each with a thread and connections of its own. A lane
 * updates the groups of a batch concurrently, so that their commits share fsyncs.
 */
final class SourceOffsets {

    private static final int LANES_MAX = 8;

    /**
     * How often a lagging copy is checked again. A copy that keeps up lacks only the records in flight, which arrive
     * soon.
     */
    private static final int RECHECKS = 10;

    private static final long RECHECK_MS = 100;

    /** What was last committed or found equal, by consumer group; thread-safe. */
    private final Map<String, WrittenOffsets> written;

    private final MirrorPorts ports;
    private final List<SourceCluster> lanes;
    private final CopyProgress progress;
    private final CoveredOffsets covered = new CoveredOffsets();
    private final Map<String, CommitHistory> histories = new ConcurrentHashMap<>();
    private volatile long coveredNanos = System.nanoTime();
    private volatile String lastLag = "";
    private final CountDownLatch aborted = new CountDownLatch(1);

    SourceOffsets(Mirror mirror, MirrorPorts ports, Map<String, WrittenOffsets> written) {
        this.written = written;
        this.ports = ports;
        this.progress = new CopyProgress(ports);
        this.lanes = Stream.generate(() -> new SourceCluster(mirror, ports))
                .limit(LANES_MAX)
                .toList();
    }

    /** For how long lagging copies have kept the covered offsets from advancing, in ms. Thread-safe. */
    long heldMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - coveredNanos);
    }

    /** Why the last offsets were not covered; empty if they were. Thread-safe. */
    String lag() {
        return lastLag;
    }

    /** Makes the requests to the source fail, now and later. Thread-safe. */
    void abort() {
        aborted.countDown();
        lanes.forEach(SourceCluster::abort);
    }

    /**
     * Copies the offsets in some topics; returns a result for each consumer group that has any, or may have, by name.
     *
     * @param hiddenTopics the mirrored topics that the source hides, together with the offsets in them
     * @param promoting the topics that are about to be promoted, if any. A consumer group that does not read them may
     *     write them, so its offsets are copied too. It has a result only if they differ afterwards, and that never
     *     prevents the promotion
     * @param yields whether to end early and skip the remaining consumer groups
     */
    List<ConsumerGroupResult> copy(
            Mirror mirror,
            SourceLayout layout,
            SortedMap<String, SourceGroup> groups,
            Set<String> hiddenTopics,
            Set<String> promoting,
            BooleanSupplier yields)
            throws IOException {
        written.keySet().retainAll(groups.keySet());
        histories.keySet().retainAll(groups.keySet());
        var copies = ports.backend().metadata().topicsOf(mirror);
        var topics =
                copies.stream().filter(layout::hasSourceOf).collect(Collectors.toMap(TopicState::name, topic -> topic));
        if (groups.isEmpty() || (topics.isEmpty() && mirror.promoted().isEmpty())) {
            coveredNanos = System.nanoTime();
            return List.of();
        }

        var detached = copies.stream()
                .filter(copy -> hiddenTopics.contains(copy.name())
                        || (layout.topics().containsKey(copy.name()) && !layout.hasSourceOf(copy)))
                .map(TopicState::name)
                .collect(Collectors.toSet());
        var results = new ConcurrentSkipListMap<String, ConsumerGroupResult>();
        var fetched = new ConcurrentHashMap<String, Fetched>();
        inLanes(groups.values(), yields, (source, batch) -> fetch(source, batch, fetched, results));
        if (yields.getAsBoolean()) {
            return List.of();
        }
        var offsets = new HashMap<String, Map<NamedPartition, Committed>>();
        fetched.forEach((group, found) -> offsets.put(group, found.offsets()));
        covered.observe(offsets);
        var lag = hiddenTopics.isEmpty() ? cover(mirror, offsets) : "the source hides a topic of the mirror";
        lastLag = lag;
        var update = new OffsetUpdate(
                ports,
                mirror,
                mirror.stopped(),
                topics,
                ports.presence(),
                new Readiness(topics.keySet(), detached, promoting, lag),
                new CopyBounds(ports, layout),
                new SchemaSamples(ports),
                written);
        inLanes(groups.values(), yields, (source, batch) -> {
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (var group : batch) {
                    Optional.ofNullable(fetched.get(group.name()))
                            .ifPresent(found -> update(
                                    update,
                                    source,
                                    group,
                                    found,
                                    threads,
                                    result -> results.put(group.name(), result)));
                }
            }
        });
        return List.copyOf(results.values());
    }

    private void inLanes(
            Collection<SourceGroup> groups, BooleanSupplier yields, BiConsumer<SourceCluster, List<SourceGroup>> work) {
        var queue = new ConcurrentLinkedQueue<>(OffsetFetches.batches(groups));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var source : lanes.subList(0, Math.min(queue.size(), LANES_MAX))) {
                threads.execute(() -> {
                    source.skipSilentBrokers();
                    for (List<SourceGroup> batch; (batch = queue.poll()) != null && !yields.getAsBoolean(); ) {
                        work.accept(source, batch);
                        source.release();
                    }
                });
            }
        }
    }

    private static void fetch(
            SourceCluster source,
            List<SourceGroup> batch,
            Map<String, Fetched> fetched,
            Map<String, ConsumerGroupResult> failed) {
        var batched = OffsetFetches.batch(source, batch);
        for (var group : batch) {
            try {
                fetched.put(group.name(), OffsetFetches.of(source, group, batched));
            } catch (IOException | RuntimeException e) {
                failed.put(
                        group.name(),
                        new ConsumerGroupResult(group.name(), ConsumerGroupResult.State.FAILED, Notes.line(e)));
            }
        }
    }

    /**
     * Advances the covered offsets; returns why the fetched offsets are not covered, or an empty string if they are.
     */
    private String cover(Mirror mirror, Map<String, Map<NamedPartition, Committed>> offsets) throws IOException {

        var source = lanes.getFirst();
        try {
            var newest = new CoveredOffsets.Checkpoint(offsets, progress.sourceEnds(mirror, source));
            long before = covered.count();
            var lagging = covered.advance(newest, progress);
            for (int n = 0;
                    n < RECHECKS && lagging.isPresent() && !aborted.await(RECHECK_MS, TimeUnit.MILLISECONDS);
                    n++) {
                lagging = covered.advance(newest, progress);
            }
            if (covered.count() > before) {
                coveredNanos = System.nanoTime();
            }
            return lagging.map(partition -> partition
                            + (mirror.promoted().contains(partition.topic())
                                    ? " was promoted, and has more records at the source; to accept that, exclude it"
                                            + " from --topics"
                                    : newest.ends().getOrDefault(partition, 0L) == CopyProgress.NEVER
                                            ? " is not being copied"
                                            : " lags, or has an open transaction"))
                    .orElse("");
        } catch (IOException e) {
            return Notes.line(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            source.release();
        }
    }

    private void update(
            OffsetUpdate update,
            SourceCluster source,
            SourceGroup group,
            Fetched fetched,
            Executor threads,
            Consumer<ConsumerGroupResult> results) {
        var promoting = update.readiness().promoting();
        boolean related = promoting.isEmpty()
                || fetched.offsets().keySet().stream().anyMatch(partition -> promoting.contains(partition.topic()));
        Consumer<Exception> failed = e -> results.accept(new ConsumerGroupResult(
                group.name(),
                related ? ConsumerGroupResult.State.FAILED : ConsumerGroupResult.State.LOCAL,
                Notes.line(e)));
        try {
            var activity = activity(group, fetched);
            var inputs = update.inputs(source, group.name(), fetched.offsets().values(), covered.of(group.name()));
            threads.execute(() -> {
                try {
                    update.apply(group.name(), activity, inputs).ifPresent(results);
                } catch (IOException | RuntimeException e) {
                    failed.accept(e);
                }
            });
        } catch (IOException | RuntimeException e) {
            failed.accept(e);
        }
    }

    private Application.Activity activity(SourceGroup group, Fetched fetched) {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        boolean members = Application.hasMembers(group.listed().groupState());
        var history = members
                ? CommitHistory.MEMBERS
                : histories.getOrDefault(group.name(), CommitHistory.NONE).next(fetched.offsets(), nowMs);
        histories.put(group.name(), history);
        if (fetched.unstable()) {
            return Application.Activity.TRANSACTION;
        }
        return members
                ? Application.Activity.MEMBERS
                : nowMs < history.stoppedMs() ? Application.Activity.COMMITTING : Application.Activity.STOPPED;
    }
}
