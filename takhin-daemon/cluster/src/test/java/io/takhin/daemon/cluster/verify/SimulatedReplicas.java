package io.takhin.daemon.cluster.verify;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashed;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashes;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.Compactions;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Replicas of one partition, with real logs, that apply a random history at their own pace while they are compared.
 * Some may have applied one entry wrongly.
 */
final class SimulatedReplicas implements ComparedReplicas, AutoCloseable {

    private static final int REQUESTS_MAX = 500;

    private enum Kind {
        NOTHING,
        CREATE,
        APPEND,
        TRANSACTIONAL,
        COMMIT,
        ABORT,
        TRIM,
        DROP
    }

    private record Entry(Kind kind, int value) {}

    /** What a client reads. */
    private record Content(long startOffset, long stableOffset, List<Entry> records) {}

    private final Random random;
    private final TopicState topic;
    private final List<Entry> history = new ArrayList<>(List.of(new Entry(Kind.CREATE, 0)));
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final int firstIndex;
    private final int load;
    private int requests;

    SimulatedReplicas(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        boolean compacted = random.nextInt(5) == 0;
        var configs = Map.of(
                "cleanup.policy",
                compacted ? "compact" : "delete",
                "segment.ms",
                "3",
                "min.cleanable.dirty.ratio",
                "0");
        topic = new TopicState(new TopicId(1, 2), "orders", List.of(0), 1, new TreeMap<>(configs), 0, null);
        load = random.nextInt(4);
        commit(random.nextInt(20));
        firstIndex = history.size() - 1;
        // The model does not know which differences a compaction removes.
        var faults = compacted
                ? List.<Map<Integer, Entry>>of(Map.of())
                : List.of(Map.<Integer, Entry>of(), fault(), fault());
        for (int node = random.nextInt(2, 6); node > 0; node--) {
            replicas.put(node, new Replica(faults.get(random.nextBoolean() ? 0 : random.nextInt(faults.size()))));
        }
    }

    /** The commit index before the comparison. */
    int firstIndex() {
        return firstIndex;
    }

    private Map<Integer, Entry> fault() {
        int index = random.nextBoolean() ? firstIndex : random.nextInt(history.size());
        return Map.of(index, random.nextBoolean() ? new Entry(Kind.NOTHING, 0) : entry());
    }

    private Entry entry() {
        var usual = List.of(
                Kind.NOTHING,
                Kind.APPEND,
                Kind.APPEND,
                Kind.APPEND,
                Kind.TRANSACTIONAL,
                Kind.COMMIT,
                Kind.ABORT,
                Kind.TRIM);
        var kind = random.nextInt(100) == 0 ? Kind.DROP : usual.get(random.nextInt(usual.size()));
        return new Entry(kind, random.nextInt(kind == Kind.TRIM ? history.size() / 2 + 1 : Integer.MAX_VALUE));
    }

    private void commit(int entries) {
        for (int n = 0; n < entries; n++) {
            history.add(entry());
        }
    }

    /** For each index during the comparison, the nodes on which a client reads something else than on a majority. */
    Set<Set<Integer>> minorities() {
        replicas.values().forEach(replica -> replica.applyUpTo(history.size() - 1));
        return IntStream.range(firstIndex, history.size())
                .mapToObj(this::minority)
                .collect(Collectors.toSet());
    }

    private Set<Integer> minority(int index) {
        var all = replicas.values().stream()
                .map(replica -> replica.contents.get(index))
                .toList();
        return replicas.keySet().stream()
                .filter(node -> 2 * Collections.frequency(all, all.get(node - 1)) <= all.size())
                .collect(Collectors.toSet());
    }

    @Override
    public Map<Integer, Applied> applied(long index) {
        return answers(index, Replica::applied);
    }

    @Override
    public Map<Integer, Hashes> hashes(ReplicaQuery.Hash query) {
        return answers(
                query.index(),
                replica -> new Hashes(
                        query.index(),
                        query.extents().stream().map(replica::hash).toList()));
    }

    private <T> Map<Integer, T> answers(long index, Function<Replica, T> answer) {
        requests++;
        var answers = new TreeMap<Integer, T>();
        replicas.forEach((node, replica) -> {
            commit(random.nextInt(load + 1));
            replica.applyUpTo(random.nextLong(index, history.size()));
            if (random.nextInt(requests + 1) == 0) {
                Compactions.run(replica.store);
            }
            answers.put(node, answer.apply(replica));
        });
        return answers;
    }

    @Override
    public boolean isLate() {
        return requests > REQUESTS_MAX;
    }

    @Override
    public void close() throws IOException {
        for (var replica : replicas.values()) {
            replica.store.close();
        }
    }

    private final class Replica {
        private final Map<Integer, Entry> faults;
        private final DiskLogStore store;
        private final ReplicaLog log;
        private final List<Entry> records = new ArrayList<>();

        /** By index; empty while the partition does not exist. */
        private final List<Optional<Content>> contents = new ArrayList<>();

        private boolean exists;

        Replica(Map<Integer, Entry> faults) throws IOException {
            this.faults = faults;
            var never = Duration.ofDays(1);
            store = new DiskLogStore(
                    new StorageOptions(
                            new MemoryDisk().getPath("/logs"),
                            1,
                            never,
                            never,
                            4000,
                            1 << 20,
                            0,
                            null,
                            MemoryBudget.ofProcess(false)),
                    new KafkaTopicConfigRules(Map.of()));
            store.open("test", List.of(), (_, _) -> {});
            store.create(topic);
            log = store.replica(topic.partition(0)).orElseThrow();
        }

        void applyUpTo(long index) {
            for (int next = contents.size(); next <= index; next++) {
                try {
                    apply(faults.getOrDefault(next, history.get(next)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                var visible = records.stream().skip(log.startOffset()).toList();
                contents.add(Optional.of(new Content(log.startOffset(), log.lastStableOffset(), visible))
                        .filter(_ -> exists));
            }
        }

        private void apply(Entry entry) throws IOException {
            switch (entry.kind) {
                case NOTHING -> {}
                case CREATE, DROP -> exists = entry.kind == Kind.CREATE;
                case TRIM -> log.trimTo(Math.min(entry.value, log.endOffset()));
                case APPEND, TRANSACTIONAL, COMMIT, ABORT -> {
                    log.appendCommitted(batch(entry, log.endOffset()).buffer());
                    records.add(entry);
                }
            }
        }

        Applied applied() {
            var range =
                    new LogDigest.Range(log.startOffset(), log.startOffset(), log.lastStableOffset(), log.endOffset());
            return new Applied(
                    contents.size() - 1,
                    exists ? List.of(ReplicaQuery.Extent.of(log.id(), range)) : List.of(),
                    List.of());
        }

        Hashed hash(ReplicaQuery.Extent extent) {
            try {
                return log.digest(extent.range(), () -> false)
                        .filter(_ -> exists)
                        .map(Hashed::of)
                        .orElse(Hashed.OUTDATED);
            } catch (IOException e) {
                return Hashed.failed(String.valueOf(e.getMessage()));
            }
        }
    }

    private static MemoryRecords batch(Entry entry, long offset) {
        long producer = entry.value % 2;
        if (entry.kind == Kind.COMMIT || entry.kind == Kind.ABORT) {
            var type = entry.kind == Kind.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            // Timestamp 0 would denote the replacement of a lost marker.
            return MemoryRecords.withEndTransactionMarker(
                    offset, offset + 1, 0, producer, (short) 0, new EndTransactionMarker(type, entry.value));
        }
        var record = new SimpleRecord(
                offset,
                new byte[] {(byte) (entry.value % 3)},
                ByteBuffer.allocate(Integer.BYTES).putInt(entry.value).array());
        return entry.kind == Kind.APPEND
                ? MemoryRecords.withRecords(offset, Compression.NONE, 0, record)
                : MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producer, (short) 0, 0, 0, record);
    }
}
