package io.takhin.daemon.cluster.verify;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery.Extent;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashed;
import io.takhin.daemon.port.log.LogDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the partitions of a data group in rounds, until each is decided. Replicas are not stopped at an index.
 * Instead, each reports its offsets, and again after it has applied the highest index of those reports. A round
 * compares these {@link OffsetBounds}, and then the hashes of the range that all have.
 *
 * <p>The first hashes cover all bytes. If they differ in a log that was compacted, the next ones cover the newest
 * record of each key, and the bytes after the last gap of any replica. Not thread-safe.
 */
final class PartitionComparison {

    /** A difference must last this many rounds, since a compaction may have begun before a replica could pause it. */
    private static final int ROUNDS = 5;

    private final ComparedReplicas replicas;
    private final Function<PartitionId, String> names;
    private final Map<PartitionId, Partition> undecided = new LinkedHashMap<>();
    private final Map<Integer, List<String>> problems = new HashMap<>();
    private final Map<Integer, Integer> hashes = new HashMap<>();
    private long bytes;
    private boolean differs;

    /** The offsets by node, and the highest index that any of them had applied. */
    private record Offsets(long index, Map<Integer, Map<PartitionId, Extent>> nodes) {
        LogDigest.Range of(int node, PartitionId id) {
            var extent = nodes.getOrDefault(node, Map.of()).get(id);
            return extent == null ? OffsetBounds.GONE : extent.range();
        }
    }

    PartitionComparison(ComparedReplicas replicas, Function<PartitionId, String> names) {
        this.replicas = replicas;
        this.names = names;
    }

    /** The result for the nodes that answer, at {@code indexMin} or later. Call it once. */
    ClusterVerify.Verified run(String group, long indexMin) {
        var before = offsets(indexMin, true);
        if (before.nodes.values().stream().anyMatch(extents -> extents.size() < undecided.size())) {
            // A replica may not have created a partition yet. Once it has applied the highest reported index, a missing
            // partition is gone.
            before = offsets(before.index, false);
        }
        while (!undecided.isEmpty()) {
            var after = offsets(before.index, false);
            round(before, after);
            before = after;
            if (replicas.isLate()) {
                break;
            }
        }
        return new ClusterVerify.Verified(
                group,
                indexMin,
                bytes,
                before.nodes.keySet().stream().map(this::replica).toList());
    }

    private Offsets offsets(long indexMin, boolean isFirst) {
        var answers = replicas.applied(indexMin);
        var nodes = new TreeMap<Integer, Map<PartitionId, Extent>>();
        answers.forEach((node, applied) -> {
            if (isFirst) {
                applied.extents().forEach(extent -> undecided.computeIfAbsent(extent.partitionId(), Partition::new));
            }
            nodes.put(
                    node, applied.extents().stream().collect(Collectors.toMap(Extent::partitionId, extent -> extent)));
            for (var offline : applied.offline()) {
                Optional.ofNullable(undecided.get(offline.partition()))
                        .ifPresent(partition -> partition.exclude(node, ": " + offline.problem()));
            }
        });
        return new Offsets(
                answers.values().stream().mapToLong(Applied::index).max().orElse(indexMin), nodes);
    }

    private void round(Offsets before, Offsets after) {
        var extents = new ArrayList<Extent>();
        for (var partition : List.copyOf(undecided.values())) {
            partition.compareOffsets(before, after).ifPresent(range -> extents.add(Extent.of(partition.id, range)));
        }
        var answers = replicas.hashes(new ReplicaQuery.Hash(after.index, extents));
        for (int n = 0; n < extents.size(); n++) {
            var results = new HashMap<Integer, Hashed>();
            for (var answer : answers.entrySet()) {
                results.put(answer.getKey(), answer.getValue().hashes().get(n));
            }
            Objects.requireNonNull(undecided.get(extents.get(n).partitionId())).compareHashes(results);
        }
    }

    /** Whether intact replicas differ. */
    boolean differs() {
        return differs;
    }

    /** Whether a replica is damaged or differs. */
    boolean hasProblems() {
        return !problems.isEmpty();
    }

    private ClusterVerify.Replica replica(int node) {
        var found = problems.getOrDefault(
                node,
                undecided.keySet().stream()
                        .map(id -> "partition " + names.apply(id) + " kept changing until the timeout")
                        .toList());
        return ClusterVerify.Replica.of(node, HexFormat.of().toHexDigits(hashes.getOrDefault(node, 0)), found);
    }

    /** The progress of an undecided partition. */
    private final class Partition {
        private final PartitionId id;

        /** The nodes that have been reported, and are no longer compared. */
        private final List<Integer> excluded = new ArrayList<>();

        /** How many of the excluded nodes differ. Unlike damaged replicas, they count when a majority is determined. */
        private int differing;

        private int retries;
        private long exactOffset;

        Partition(PartitionId id) {
            this.id = id;
        }

        /** Returns the range to hash in this round, if any. */
        Optional<LogDigest.Range> compareOffsets(Offsets before, Offsets after) {
            var bounds = new HashMap<Integer, OffsetBounds>();
            after.nodes
                    .keySet()
                    .forEach(node -> bounds.put(node, new OffsetBounds(before.of(node, id), after.of(node, id))));
            excluded.forEach(bounds::remove);
            excludeMinority(bounds, OffsetBounds::overlaps);
            excluded.forEach(bounds::remove);
            if (bounds.values().stream().allMatch(each -> each.after().equals(OffsetBounds.GONE))) {
                undecided.remove(id);
                return Optional.empty();
            }
            return OffsetBounds.common(bounds.values(), exactOffset);
        }

        void compareHashes(Map<Integer, Hashed> results) {
            excluded.forEach(results::remove);
            var digests = new HashMap<Integer, LogDigest>();
            results.forEach((node, result) -> {
                if (result.digest() != null) {
                    digests.put(node, result.digest());
                } else if (result.problem() != null) {
                    exclude(node, ": " + result.problem());
                }
            });
            boolean differ =
                    digests.values().stream().map(LogDigest::hash).distinct().count() > 1;
            if (results.containsValue(Hashed.OUTDATED) || (differ && retry(digests.values()))) {
                return;
            }
            if (differ) {
                excludeLimited(digests);
            }
            undecided.remove(id);
            bytes += digests.values().stream().mapToLong(LogDigest::bytes).max().orElse(0);
            digests.forEach((node, digest) -> hashes.merge(node, Objects.hash(id, digest.hash()), Integer::sum));
            excludeMinority(digests, (one, other) -> one.hash().equals(other.hash()));
        }

        /**
         * Excludes the replicas that could read fewer batches than another replica, because their decompression limit
         * is lower. A different hash does not prove that such a replica differs.
         */
        private void excludeLimited(Map<Integer, LogDigest> digests) {
            int fewest = digests.values().stream()
                    .mapToInt(LogDigest::oversized)
                    .min()
                    .orElseThrow();
            digests.forEach((node, digest) -> {
                if (digest.oversized() > fewest) {
                    exclude(
                            node,
                            " was not compared: a batch decompresses to more than this node can read; give all"
                                    + " nodes the same heap and limits.decompressedBatchBytes");
                }
            });
            excluded.forEach(digests::remove);
        }

        /** Plans another round if compaction can explain a difference. */
        private boolean retry(Collection<LogDigest> digests) {
            long gapsEnd = digests.stream().mapToLong(LogDigest::gapsEnd).max().orElseThrow();
            // While compaction advances between the rounds, only the keys can be compared.
            boolean advances = retries > 0 && gapsEnd > exactOffset;
            exactOffset = advances ? Long.MAX_VALUE : Math.max(gapsEnd, exactOffset);
            return retries++ < ROUNDS && digests.stream().anyMatch(LogDigest::compacted);
        }

        private <T> void excludeMinority(Map<Integer, T> values, BiPredicate<T, T> agree) {
            int count = values.size() + differing;
            values.forEach((node, value) -> {
                if (2
                                * values.values().stream()
                                        .filter(other -> agree.test(value, other))
                                        .count()
                        <= count) {
                    differing++;
                    differs = true;
                    exclude(node, " differs");
                }
            });
        }

        void exclude(int node, String problem) {
            if (!excluded.contains(node)) {
                excluded.add(node);
                problems.computeIfAbsent(node, _ -> new ArrayList<>()).add("partition " + names.apply(id) + problem);
            }
        }
    }
}
