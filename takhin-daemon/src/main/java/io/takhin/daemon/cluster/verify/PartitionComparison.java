package io.takhin.daemon.cluster.verify;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.ReplicaQuery.Extent;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashed;
import io.takhin.daemon.port.log.LogDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the partitions of a data group in rounds, each with new ranges for those that are still undecided. The first
 * round compares all bytes. If they differ in a log that was compacted, the next one compares the newest record of each
 * key, and the bytes after the last gap of any replica. Not thread-safe.
 */
final class PartitionComparison {

    /** A difference must last this many rounds, since a compaction may have begun before a replica could pause it. */
    private static final int ROUNDS = 5;

    private final int leader;
    private final Function<PartitionId, String> names;
    private final Set<PartitionId> undecided;
    private final Map<PartitionId, Retry> retries = new HashMap<>();
    private final Map<Integer, List<String>> problems = new HashMap<>();
    private final Map<Integer, Integer> hashes = new HashMap<>();
    private long bytes;

    private record Retry(int rounds, long exactOffset) {
        static final Retry NONE = new Retry(0, 0);
    }

    PartitionComparison(int leader, List<Extent> extents, Function<PartitionId, String> names) {
        this.leader = leader;
        this.names = names;
        this.undecided = extents.stream().map(Extent::partitionId).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Selects the ranges of the next round from the present ones, which lack deleted and released partitions. */
    List<Extent> next(List<Extent> extents) {
        undecided.retainAll(extents.stream().map(Extent::partitionId).collect(Collectors.toSet()));
        return extents.stream()
                .filter(extent -> undecided.contains(extent.partitionId()))
                .map(this::withExactOffset)
                .toList();
    }

    private Extent withExactOffset(Extent extent) {
        var range = extent.range();
        long exact = retries.getOrDefault(extent.partitionId(), Retry.NONE).exactOffset;
        return Extent.of(
                extent.partitionId(),
                new LogDigest.Range(
                        range.startOffset(),
                        Math.clamp(exact, range.startOffset(), range.stableOffset()),
                        range.stableOffset(),
                        range.endOffset()));
    }

    /** Takes the results for a partition by node, without those that have not answered. */
    void add(PartitionId id, Map<Integer, Hashed> results) {
        var digests = new HashMap<Integer, LogDigest>();
        results.forEach((node, result) -> {
            if (result.digest() != null) {
                digests.put(node, result.digest());
            } else if (result.problem() != null) {
                report(node, "partition " + names.apply(id) + ": " + result.problem());
            }
        });
        if (results.containsValue(Hashed.OUTDATED)) {
            return;
        }
        var reference = digests.get(leader);
        boolean differ =
                digests.values().stream().map(LogDigest::hash).distinct().count() > 1;
        if (reference != null && differ && retry(id, digests.values())) {
            return;
        }
        undecided.remove(id);
        bytes += reference == null ? 0 : reference.bytes();
        digests.forEach((node, digest) -> {
            hashes.merge(node, Objects.hash(id, digest.hash()), Integer::sum);
            if (differ && reference == null) {
                report(node, "partition " + names.apply(id) + " has no hash of the leader to compare with");
            } else if (reference != null && !digest.hash().equals(reference.hash())) {
                report(node, "partition " + names.apply(id) + " differs");
            }
        });
    }

    /** Plans another round if compaction can explain a difference. */
    private boolean retry(PartitionId id, Collection<LogDigest> digests) {
        var last = retries.getOrDefault(id, Retry.NONE);
        long gapsEnd = digests.stream().mapToLong(LogDigest::gapsEnd).max().orElseThrow();
        // While compaction advances between the rounds, only the keys can be compared.
        boolean advances = last.rounds > 0 && gapsEnd > last.exactOffset;
        retries.put(id, new Retry(last.rounds + 1, advances ? Long.MAX_VALUE : Math.max(gapsEnd, last.exactOffset)));
        return last.rounds < ROUNDS && digests.stream().anyMatch(LogDigest::compacted);
    }

    private void report(int node, String problem) {
        problems.computeIfAbsent(node, _ -> new ArrayList<>()).add(problem);
    }

    boolean isDecided() {
        return undecided.isEmpty();
    }

    /** Whether a replica is damaged or differs. */
    boolean hasProblems() {
        return !problems.isEmpty();
    }

    /** The size of the decided ranges on the leader. */
    long bytes() {
        return bytes;
    }

    /** The result for a node that has answered in each round. */
    ClusterVerify.Replica replica(int node) {
        var found = problems.getOrDefault(
                node,
                undecided.stream()
                        .map(id -> "partition " + names.apply(id) + " kept changing until the timeout")
                        .toList());
        return ClusterVerify.Replica.of(
                node,
                HexFormat.of().toHexDigits(hashes.getOrDefault(node, 0)),
                found.stream().distinct().toList());
    }
}
