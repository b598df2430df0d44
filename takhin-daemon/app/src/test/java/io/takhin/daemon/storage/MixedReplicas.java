package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.cluster.apply.RepairedReplica;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assertions;

/** One random history of three replicas of a partition, which ends with its first salvage. */
final class MixedReplicas {
    private static final int LAST_BYTE_OF_OFFSET = Long.BYTES - 1;

    private final Random random;
    private final RandomBatches batches;
    private final ModelLog model = new ModelLog(0, List.of());
    private final List<Replica> replicas = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();

    /** Whether the salvaged replica loses its current manifest, and has further faults that only this would show. */
    private final boolean isWrecked;

    /** The new offsets of batches that have moved by one, which within a gap only a manifest can show. */
    private final Set<Long> shiftedOffsets = new HashSet<>();

    private TopicState topic;
    private LogLoss loss = LogLoss.NONE;

    MixedReplicas(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        isWrecked = seed % 2 == 0;
        int segmentBytes = 300 << random.nextInt(3);
        batches = new RandomBatches(random, true, segmentBytes);
        var configs = new TreeMap<>(Map.of(
                "cleanup.policy", "compact",
                "internal.segment.bytes", "" + segmentBytes,
                "min.cleanable.dirty.ratio", "0.01",
                "delete.retention.ms", "0"));
        topic = new TopicState(new TopicId(7, 0), "t", List.of(0), 3, configs, 0, null);
    }

    /** Returns what has happened, an event in each line. A failure has that in its message. */
    List<String> run() {
        try {
            while (replicas.size() < 3) {
                replicas.add(new Replica());
            }
            if (isWrecked) {
                append();
                append();
                replicas.getFirst().rememberManifest();
            }
            for (int left = random.nextInt(20, 80); left > 0; left--) {
                step(any(replicas));
            }
            salvage();
            return trace;
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(e + ", after:\n" + String.join("\n", trace), e);
        }
    }

    private void step(Replica replica) throws IOException {
        boolean isSpare = replicas.stream().anyMatch(other -> !other.equals(replica) && other.current);
        switch (random.nextInt(16)) {
            case 0 -> replica.current &= !isSpare;
            case 1 -> {
                if (isSpare) {
                    replica.damage();
                }
            }
            case 2, 3 -> replica.recover();
            case 4 -> changePolicy();
            case 5 -> replica.rememberManifest();
            case 6, 7, 8, 9, 10 -> replica.compact();
            default -> append();
        }
    }

    private void append() throws IOException {
        long from = model.endOffset();
        for (int left = random.nextInt(1, 8); left > 0; left--) {
            model.add(batches.next(model.endOffset(), 1_700_000_000_000L));
        }
        for (var replica : replicas) {
            if (replica.current) {
                replica.log().appendCommitted(ModelBatch.join(model.batches(from, model.endOffset())));
                replica.flush();
            }
        }
    }

    private void changePolicy() throws IOException {
        var configs = new TreeMap<>(topic.configs());
        configs.put("cleanup.policy", random.nextInt(3) == 0 ? "delete" : "compact");
        topic = topic.withConfigs(configs);
        trace.add("policy " + configs.get("cleanup.policy"));
        for (var replica : replicas) {
            replica.start();
        }
    }

    /** Salvages one replica, from which the others then recover. */
    private void salvage() throws IOException {
        var chosen = isWrecked ? replicas.getFirst() : any(replicas);
        boolean hasAllSegments = !isWrecked && chosen.current && !chosen.copiedSinceOldManifest;
        for (var replica : replicas) {
            boolean suffers = replica.current && !(isWrecked && replica.equals(chosen));
            for (int left = suffers ? random.nextInt(1, 3) : 0; left > 0; left--) {
                hasAllSegments &= replica.damage().endsWith("manifest") || !replica.equals(chosen);
            }
        }
        // An outdated manifest names files that a compaction has replaced since, and their offsets count as lost.
        hasAllSegments &= !Files.exists(chosen.manifest) || Files.size(chosen.manifest) == 0;
        if (isWrecked) {
            chosen.wreck();
        }
        var peers = replicas.stream()
                .filter(other -> !other.equals(chosen) && random.nextInt(4) > 0)
                .<RaftGroupMachine.Source>map(other -> other.repairs)
                .toList();
        loss = chosen.repairs.salvage(model.endOffset(), peers, true);
        trace.add("salvage " + chosen + " with " + peers.size() + " peers: " + loss);
        assertEquals(loss, chosen.repairs.salvage(model.endOffset(), peers, false), "the dry run");
        if (keepsShiftedBatch(chosen)) {
            return;
        }
        chosen.check();
        if (hasAllSegments) {
            model.newest(model.items(0, model.endOffset()))
                    .values()
                    .forEach(item -> assertTrue(!isLost(item), () -> "intact segments have lost " + item));
        }
        for (var other : replicas) {
            if (!other.equals(chosen)) {
                trace.add("restore " + other);
                other.repairs.restore(model.endOffset(), List.of(chosen.repairs));
                other.check();
            }
        }
    }

    /** Such a log has another history than the model. It must call that batch unconfirmed, and misplace no other. */
    private boolean keepsShiftedBatch(Replica replica) throws IOException {
        var added = SalvageOracle.read(replica.log()).items(0, model.endOffset()).stream()
                .filter(item -> !model.has(item))
                .toList();
        added.forEach(item -> assertTrue(
                item.isMarker() || shiftedOffsets.contains(item.offset()), () -> replica + " has added " + item));
        long shifted = added.stream()
                .filter(item -> shiftedOffsets.contains(item.offset()) && !isLost(item))
                .count();
        assertTrue(shifted <= loss.unverifiedOffsets(), "a shifted batch counts as confirmed");
        return shifted > 0;
    }

    /** An earlier change may have given a batch any length. */
    private static List<Integer> batchPositions(ByteBuffer segment) {
        return LongStream.iterate(
                        0,
                        at -> at + BatchFormat.RECORDS <= segment.limit(),
                        at -> at + Math.max(BatchFormat.RECORDS, BatchFormat.sizeAt(segment, (int) at)))
                .mapToObj(Math::toIntExact)
                .toList();
    }

    private boolean isLost(ModelBatch.Item item) {
        return new LostOffsets(loss.lost()).overlaps(item.offset(), item.offset() + 1);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private final class Replica {
        private final SimulatedNode node = new SimulatedNode(random.nextLong(), false);
        private final PartitionId id = topic.partition(0);
        private final Path directory = node.logs.resolve(topic.id().toString()).resolve("t-0");
        private final Path manifest = directory.resolve("manifest");
        private final boolean compacts = isWrecked ? replicas.size() != 1 : random.nextInt(4) > 0;
        private RepairedReplica repairs;
        private byte[] oldManifest = new byte[0];
        private final Map<Path, byte[]> oldFiles = new TreeMap<>();
        private long oldEnd;
        private long durableEnd;

        /** A copy may reuse the names of segments, which that manifest then shows to be of another log. */
        private boolean copiedSinceOldManifest;

        /** Whether it is intact and gets all appends. */
        private boolean current = true;

        Replica() throws IOException {
            start();
        }

        ReplicaLog log() {
            return node.store().replica(id).orElseThrow();
        }

        void start() throws IOException {
            node.newStore();
            repairs = new RepairedReplica(node.store(), topic);
            var _ = node.store()
                    .openAll(List.of(topic), Map.of(id, Claims.synced(new OffsetRange(0, durableEnd))), (_, _) -> {});
            var _ = log().findDamage();
        }

        void flush() throws IOException {
            log().flush();
            durableEnd = log().endOffset();
        }

        void compact() {
            if (compacts) {
                trace.add("compact " + this);
                replicas.forEach(each -> each.node.advance(100_000));
                node.store().maintenance().compact();
            }
        }

        void rememberManifest() throws IOException {
            if (current && Files.exists(manifest) && (!isWrecked || oldEnd == 0 || random.nextInt(4) == 0)) {
                oldEnd = durableEnd;
                trace.add("remember " + this);
                oldManifest = Files.readAllBytes(manifest);
                oldFiles.clear();
                for (var file : files()) {
                    oldFiles.put(file, Files.readAllBytes(file));
                }
                copiedSinceOldManifest = false;
            }
        }

        /** Returns the damaged file. */
        Path damage() throws IOException {
            var file = manifest;
            if (Files.exists(manifest)) {
                try (var files = Files.list(directory)) {
                    var suffix = any(List.of("manifest", ".log", ".log", ""));
                    var found = files.filter(each -> each.toString().endsWith(suffix))
                            .sorted()
                            .toList();
                    file = found.isEmpty() ? manifest : any(found);
                }
                var bytes = Files.readAllBytes(file);
                if (bytes.length == 0 || random.nextBoolean()) {
                    trace.add("delete " + file.getFileName() + " of " + this);
                    Files.delete(file);
                } else {
                    trace.add("change " + file.getFileName() + " of " + this);
                    int position = random.nextInt(bytes.length);
                    boolean shifts = file.toString().endsWith(".log")
                            && batchPositions(ByteBuffer.wrap(bytes)).contains(position - LAST_BYTE_OF_OFFSET);
                    bytes[position] ^= 1;
                    if (shifts) {
                        var batch = ByteBuffer.wrap(bytes)
                                .position(position - LAST_BYTE_OF_OFFSET)
                                .slice();
                        LongStream.range(batch.getLong(0), BatchFormat.endOffsetAt(batch, 0))
                                .limit(model.endOffset())
                                .forEach(shiftedOffsets::add);
                    }
                    Files.write(file, file.equals(manifest) ? oldManifest : bytes);
                }
                current = false;
                start();
            }
            return file;
        }

        private List<Path> files() throws IOException {
            try (var files = Files.list(directory)) {
                return files.sorted().toList();
            }
        }

        void wreck() throws IOException {
            if (Files.isDirectory(directory)) {
                switch (random.nextInt(3)) {
                    case 0 -> outdateManifest();
                    case 1 -> overlayOldFiles();
                    default -> raiseLastOffset();
                }
                start();
            }
        }

        private void outdateManifest() throws IOException {
            damage();
            trace.add("outdate the manifest of " + this);
            for (var file : files()) {
                boolean isEarly = file.getFileName().toString().compareTo("%020d".formatted(oldEnd)) < 0;
                if (random.nextInt(6) < (isEarly ? 5 : 1)) {
                    trace.add("delete " + file.getFileName());
                    Files.delete(file);
                }
            }
            Files.write(manifest, oldManifest);
        }

        /** Only the newer version of a file shows that the older one is outdated, so no other fault may precede. */
        private void overlayOldFiles() throws IOException {
            if (current && !copiedSinceOldManifest) {
                trace.add("copy old files over " + this);
                boolean all = random.nextBoolean();
                Files.deleteIfExists(manifest);
                for (var file : oldFiles.entrySet()) {
                    if (all || random.nextBoolean()) {
                        Files.write(file.getKey(), file.getValue());
                    }
                }
            }
        }

        /** No CRC covers the offset of a batch; only the name of the next file limits it. */
        private void raiseLastOffset() throws IOException {
            var segments = files().stream()
                    .filter(file -> file.toString().endsWith(".log"))
                    .toList();
            if (current && segments.size() > 2) {
                int index = random.nextInt(segments.size() - 2);
                var file = segments.get(index);
                boolean isLast = random.nextInt(3) == 0;
                for (var later : isLast ? segments.subList(index + 1, segments.size()) : List.<Path>of()) {
                    trace.add("delete " + later.getFileName());
                    Files.delete(later);
                }
                trace.add("raise the last offset in " + file.getFileName() + " of " + this);
                var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                int last = batchPositions(bytes).getLast();
                Files.write(
                        file,
                        bytes.putLong(last, bytes.getLong(last) + (1L << (isLast ? 40 : random.nextInt(9))))
                                .array());
                Files.delete(manifest);
            }
        }

        /** Its source may compact or fail between two requests. The Raft log has the last records. */
        void recover() throws IOException {
            if (current) {
                check();
                return;
            }
            var source = any(replicas.stream().filter(other -> other.current).toList());
            boolean disturbed = random.nextBoolean();
            RaftGroupMachine.Source peer = query -> {
                if (disturbed && random.nextInt(4) == 0) {
                    append();
                    source.compact();
                    if (random.nextInt(3) == 0) {
                        throw new IOException("unreachable");
                    }
                }
                return source.repairs.query(query);
            };
            boolean installs = repairs.isOnline() && random.nextBoolean();
            long end = model.endOffset();
            trace.add((installs ? "install " : "restore ") + this + " from " + source);
            try {
                if (installs) {
                    repairs.catchUp(end, peer);
                } else {
                    copiedSinceOldManifest = oldManifest.length > 0;
                    repairs.restore(end, List.of(peer));
                }
                current = log().findDamage().isEmpty();
            } catch (IOException e) {
                trace.add("failure " + e + List.of(e.getSuppressed()));
                assertTrue(disturbed || installs, "an intact peer does not suffice");
            }
            if (current) {
                log().appendCommitted(ModelBatch.join(model.batches(end, model.endOffset())));
                check();
            }
            if (log().damage().isEmpty()) {
                flush();
            }
        }

        void check() throws IOException {
            long end = model.endOffset();
            var found = SalvageOracle.read(log());
            for (var item : found.items(0, end)) {
                assertTrue(model.has(item) || item.isMarker(), () -> this + " has added " + item);
                assertEquals(model.outcome(item, end), found.outcome(item, end), () -> "the outcome of " + item);
            }
            new LogOracle(log(), found, true, random, Assertions::fail).check();
            var newest = new HashMap<ByteBuffer, ModelBatch.Item>();
            model.items(0, end).stream().filter(model::isCommitted).forEach(item -> newest.put(item.key(), item));
            var values = found.newest(found.items(0, end));
            newest.forEach((key, item) -> {
                boolean isDeleted = item.value() == null;
                if (!isLost(item) && !(isDeleted && item.offset() < loss.revivedBefore())) {
                    assertEquals(isDeleted ? null : item, values.get(key), () -> "the value after " + item);
                }
            });
        }

        @Override
        public String toString() {
            return "replica " + replicas.indexOf(this) + " at " + log().endOffset();
        }
    }
}
