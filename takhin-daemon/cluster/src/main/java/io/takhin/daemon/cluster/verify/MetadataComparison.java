package io.takhin.daemon.cluster.verify;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.port.log.LogDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Compares the replicas of the metadata. If the metadata changes meanwhile, the replicas hash it again until all have
 * hashed it at the same index.
 */
final class MetadataComparison {

    private MetadataComparison() {}

    /** The result for the nodes that answer, at {@code indexMin} or later. */
    static ClusterVerify.Verified run(String group, ComparedReplicas replicas, long indexMin) {
        var byIndex = new TreeMap<Long, Map<Integer, LogDigest>>();
        for (long index = indexMin; ; index = byIndex.lastKey()) {
            byIndex.headMap(index).clear();
            var answers = replicas.hashes(new ReplicaQuery.Hash(index, List.of()));
            for (var answer : answers.entrySet()) {
                var hashes = answer.getValue();
                byIndex.computeIfAbsent(Math.max(index, hashes.index()), _ -> new TreeMap<>())
                        .put(
                                answer.getKey(),
                                Objects.requireNonNull(
                                        hashes.hashes().getFirst().digest()));
            }
            for (var digests : byIndex.entrySet()) {
                if (digests.getValue().keySet().containsAll(answers.keySet())) {
                    return compare(group, digests.getKey(), digests.getValue());
                }
            }
            if (answers.isEmpty() || replicas.isLate()) {
                var problems = List.of("the metadata kept changing until the timeout");
                return new ClusterVerify.Verified(
                        group,
                        index,
                        0,
                        answers.keySet().stream()
                                .map(node -> ClusterVerify.Replica.of(node, "", problems))
                                .toList());
            }
        }
    }

    private static ClusterVerify.Verified compare(String group, long index, Map<Integer, LogDigest> digests) {
        var results = new ArrayList<ClusterVerify.Replica>();
        digests.forEach((node, digest) -> {
            boolean inMajority = 2 * Collections.frequency(digests.values(), digest) > digests.size();
            results.add(ClusterVerify.Replica.of(
                    node, digest.hash(), inMajority ? List.of() : List.of("the metadata differs")));
        });
        return new ClusterVerify.Verified(
                group,
                index,
                digests.values().stream().mapToLong(LogDigest::bytes).max().orElse(0),
                results);
    }
}
