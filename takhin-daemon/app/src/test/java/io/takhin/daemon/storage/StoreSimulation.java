package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.storage.disk.FileFaults;
import io.takhin.daemon.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One random history of a store. The seed decides everything. */
final class StoreSimulation {
    private static final List<Integer> SEGMENT_BYTES = List.of(300, 1000, 1000, 4000, 30_000, 30_000, 1 << 20);

    private final SimulatedNode node;
    private final Random random;
    private final List<TopicState> topics = new ArrayList<>();
    private final Map<PartitionId, SimulatedPartition> partitions = new LinkedHashMap<>();
    private final FileFaults faults;
    private final boolean damagesLogs;
    private int faultsLeft;
    private boolean running;

    /** What can happen to a running node, and how often. */
    private enum Step {
        APPEND(24),
        FLUSH(6),
        SNAPSHOT(5),
        TRIM(4),
        MOVE(1),
        COMPACT(7),
        CHECKPOINT(2),
        REST(3),
        FREE_SPACE(3),
        INSPECT(1),
        SCRUB(1),
        CHECK(4),
        REBUILD(3),
        REMEMBER(3),
        FAULT(5),
        CLOSE(2),
        CRASH(3);

        private static final List<Step> WEIGHTED = Stream.of(values())
                .flatMap(step -> Collections.nCopies(step.weight, step).stream())
                .toList();

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    StoreSimulation(long seed) throws IOException {
        node = new SimulatedNode(seed);
        random = node.random;
        // The synced offsets are what reveals damage to the logs of a standalone node, so only one of both has faults.
        damagesLogs = !(node.standalone && node.oneIn(8));
        faults = new FileFaults(damagesLogs ? node.logs : node.meta, random);
        faultsLeft = random.nextInt(5) * random.nextInt(1, 4);
        for (int number = node.oneIn(3) ? 0 : 1; number < 2; number++) {
            int segmentBytes = SEGMENT_BYTES.get(random.nextInt(SEGMENT_BYTES.size()));
            var policy = node.oneIn(2) ? "compact" : "delete";
            var configs = new TreeMap<>(Map.of(
                    "cleanup.policy",
                    policy,
                    "internal.segment.bytes",
                    "" + segmentBytes,
                    "segment.ms",
                    node.oneIn(4) ? "1000" : "999999999",
                    "min.cleanable.dirty.ratio",
                    "0.01",
                    "delete.retention.ms",
                    node.oneIn(2) ? "0" : "100000"));
            var topic = new TopicState(
                    new TopicId(7, number),
                    policy + number,
                    Collections.nCopies(random.nextInt(1, 3), 0),
                    1,
                    configs,
                    0,
                    null);
            topics.add(topic);
            topic.partitions().forEach(id -> partitions.put(id, new SimulatedPartition(node, topic, id, segmentBytes)));
            node.trace.add((node.standalone ? "standalone " : "replica ") + configs);
        }
    }

    /** Returns what has happened, an event in each line. A failure has that in its message. */
    List<String> run() {
        try {
            for (int left = random.nextInt(20, 120); left > 0; left--) {
                stepWithAccidents();
            }
            faultsLeft = 0;
            converge();
            stop(true);
            converge();
            return node.trace;
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(e + ", after:\n" + String.join("\n", node.trace), e);
        }
    }

    private void stepWithAccidents() throws IOException {
        var partition = List.copyOf(partitions.values()).get(random.nextInt(partitions.size()));
        var step = Step.WEIGHTED.get(random.nextInt(Step.WEIGHTED.size()));
        node.advance(random.nextInt(1000));
        node.rememberSummary(partition.id);
        int changes = random.nextInt(1 << random.nextInt(2, 7));
        if (node.oneIn(running && step == Step.APPEND && !partition.isBehind() ? 12 : 4)) {
            node.disk.crashAfter(changes);
        } else if (running && node.oneIn(12)) {
            node.disk.fillAfter(changes);
        } else if (node.oneIn(step == Step.APPEND ? 30 : 8)) {
            node.disk.failSyncAfter(node.oneIn(2) ? 0 : changes);
        } else if (damagesLogs && faultsLeft > 0 && node.oneIn(12)) {
            node.disk.failReadAfter(changes, file -> suffer("read error", file));
        }
        try {
            if (running) {
                attempt(step, partition);
            } else {
                start();
            }
            if (node.disk.hasFailed()) {
                node.trace.add("I/O error after " + changes + " operations");
            }
            if (node.disk.isFull()) {
                node.trace.add("full disk after " + changes + " changes");
            }
        } catch (MemoryDisk.Crash e) {
            node.trace.add("interrupted after " + changes + " changes");
            stop(node.oneIn(2));
        } catch (IOException e) {
            assertTrue(node.disk.hasFailed(), e::toString);
            node.trace.add("no start: " + e);
            stop(node.oneIn(2));
        }
        node.disk.resume();
    }

    private void suffer(String event, Path file) {
        faultsLeft--;
        node.trace.add(event + " " + file);
        partitions.values().forEach(each -> each.sufferReadError(file));
    }

    private void attempt(Step step, SimulatedPartition partition) {
        try {
            if (partition.isBehind()
                    && EnumSet.of(Step.APPEND, Step.FLUSH, Step.TRIM, Step.MOVE).contains(step)) {
                node.trace.add("recover " + partition);
                recover(partition);
                if (partition.isBehind()) {
                    return;
                }
            }
            node.trace.add(step + " " + partition);
            take(step, partition);
        } catch (IOException e) {
            partition.failed(e);
        }
    }

    private void take(Step step, SimulatedPartition partition) throws IOException {
        var maintenance = node.store().maintenance();
        switch (step) {
            case APPEND -> partition.append();
            case FLUSH -> partition.flush();
            case SNAPSHOT -> snapshot();
            case TRIM -> partition.trim();
            case MOVE -> partition.move();
            case COMPACT -> {
                var before = node.store().compactionProblems();
                maintenance.compact();
                node.store().compactionProblems().forEach((id, problem) -> {
                    if (!problem.equals(before.get(id)) && !problem.endsWith("No space left on device")) {
                        partitions.get(id).compactionFailed(problem);
                    }
                });
            }
            case CHECKPOINT -> maintenance.checkpoint();
            case REST -> {
                node.advance(Duration.ofMinutes(node.oneIn(2) ? 3 : 2000).toMillis());
                maintenance.expireProducers();
                maintenance.restIdle();
            }
            case FREE_SPACE -> maintenance.freeSpace();
            case INSPECT -> maintenance.inspectSome();
            case SCRUB -> maintenance.scrub(1L << random.nextInt(10, 30));
            case CHECK -> partition.check();
            case REBUILD -> {
                if (partition.isDamaged()) {
                    rebuild(partition);
                }
            }
            case REMEMBER ->
                node.disk.withoutReadErrors(() -> {
                    faults.remember();
                    return faults;
                });
            case FAULT -> {
                injectFault();
                if (node.oneIn(2)) {
                    partition.check();
                    take(Step.REBUILD, partition);
                }
            }
            case CLOSE -> close();
            case CRASH -> stop(node.oneIn(2));
        }
    }

    /** A standalone log continues only after a restart. */
    private void recover(SimulatedPartition partition) throws IOException {
        if (node.standalone) {
            restart();
            if (!partition.isBehind()) {
                return;
            }
            convert();
        }
        partition.recover();
    }

    /** Only a replica can be repaired or salvaged. */
    private void rebuild(SimulatedPartition partition) throws IOException {
        if (node.standalone) {
            restart();
            convert();
        }
        partition.rebuild();
    }

    /** Restarts the node without an accident. */
    private void restart() throws IOException {
        node.disk.resume();
        stop(false);
        start();
    }

    /** Converts a standalone node that has just started. Its logs continue as replicas. */
    private void convert() throws IOException {
        node.trace.add("convert");
        node.store().close();
        node.standalone = false;
        partitions.values().forEach(SimulatedPartition::converted);
        stop(node.oneIn(2));
        start();
    }

    private void snapshot() {
        var failures = node.store().flush(partitions.keySet());
        failures.forEach((id, failure) -> partitions.get(id).failed(failure));
        flushed();
    }

    /** After an error, a log may rest before its synced offsets are recorded. */
    private void flushed() {
        if (!(node.standalone && (node.disk.isFull() || node.disk.hasFailed()))) {
            partitions.values().forEach(SimulatedPartition::flushed);
        }
    }

    private void close() throws IOException {
        try {
            node.store().close();
            if (node.standalone) {
                flushed();
            }
        } catch (IOException e) {
            assertNotEquals(OfflineCause.OTHER, OfflineCause.of(e), e::toString);
        }
        stop(node.oneIn(2));
    }

    private void stop(boolean losesPower) throws IOException {
        node.trace.add(losesPower ? "power loss" : "exit");
        running = false;
        if (losesPower) {
            node.disk.losePower(random);
        }
        partitions.values().forEach(partition -> partition.stopped(losesPower));
        if (node.oneIn(2)) {
            node.outdateTable();
        }
        if (node.oneIn(3)) {
            injectFault();
        }
    }

    private void injectFault() throws IOException {
        node.disk.resume();
        if (damagesLogs && faultsLeft > 0 && node.trace.size() > 15 && node.oneIn(8)) {
            makeSectorUnreadable();
        } else if (faultsLeft > 0 && node.trace.size() > 15) {
            faultsLeft--;
            if (partitions.values().stream().anyMatch(SimulatedPartition::hasNewHistory)) {
                // An older version could undo a salvage, and the model has forgotten what that has lost.
                faults.forget();
            }
            node.disk.withoutReadErrors(faults::inject).ifPresent(fault -> {
                node.trace.add(fault.kind() + " " + fault.paths());
                partitions.values().forEach(partition -> partition.suffer(fault));
            });
            node.disk.sync();
        }
    }

    private void makeSectorUnreadable() throws IOException {
        try (var paths = Files.walk(node.logs.getParent())) {
            var files = paths.filter(path -> path.startsWith(node.logs) && Files.isRegularFile(path))
                    .toList();
            var file = files.isEmpty() ? null : files.get(random.nextInt(files.size()));
            if (file != null && Files.size(file) > 0) {
                node.disk.makeUnreadable(file, random.nextInt((int) Files.size(file)));
                suffer("unreadable sector", file);
            }
        }
    }

    private void start() throws IOException {
        node.trace.add("start");
        node.newStore();
        node.store().follow(_ -> RecoveryNeed.SPARE);
        node.store().onDamage((id, damage) -> {
            partitions.get(id).report(damage);
            return !node.standalone;
        });
        if (node.standalone) {
            node.store().open("test", topics, (_, _) -> {});
        } else {
            var snapshots = partitions.values().stream()
                    .collect(Collectors.toMap(
                            partition -> partition.id, partition -> Claims.synced(partition.durable())));
            node.store()
                    .openAll(topics, snapshots, (_, _) -> {})
                    .forEach((id, failure) -> partitions.get(id).failed(failure));
        }
        partitions.values().forEach(SimulatedPartition::started);
        running = true;
    }

    /** Without further accidents, every log must become intact and equal to its model. */
    private void converge() throws IOException {
        if (!running) {
            start();
        }
        for (var partition : partitions.values()) {
            // The first flush may meet the failure of a commit in the background.
            for (var step : List.of(Step.CHECK, Step.REBUILD, Step.FLUSH, Step.FLUSH, Step.CHECK)) {
                attempt(step, partition);
            }
            if (partition.isDamaged()) {
                rebuild(partition);
                partition.check();
            }
            assertFalse(partition.isBehind() || partition.isDamaged(), () -> partition + " has not recovered");
        }
    }
}
