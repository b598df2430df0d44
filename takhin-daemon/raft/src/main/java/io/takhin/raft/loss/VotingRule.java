package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a replica votes while its log is suspect, that is, may have lost acknowledged entries. Pure.
 *
 * <p>Raft is safe because a voter refuses a candidate that lacks entries which the voter has acknowledged (§5.4.1). So
 * a replica with a suspect log votes as if it had the longest log that it may have had. That can block every candidate,
 * and {@link #review} finds what the other voters' logs prove about those entries (Alagappan et al., "Protocol-Aware
 * Recovery for Consensus-Based Storage", FAST 2018).
 */
public final class VotingRule {

    /** The result of {@link #review}. */
    public sealed interface Verdict {}

    /** A log that ends at this position has every committed entry that the replica may have lost. */
    public record Complete(LogPosition at) implements Verdict {}

    /** These nodes have not reported, and may have the only copy of a committed entry. */
    public record Absent(List<Integer> nodes) implements Verdict {}

    /** A majority had entries after this position, and no voter has them any more. */
    public record Lost(LogPosition after) implements Verdict {}

    private VotingRule() {}

    /**
     * Whether a replica with a suspect log may vote for a candidate, possibly itself, whose log ends at this position.
     */
    public static boolean allows(SuspectedLoss suspectedLoss, LogPosition candidate) {
        return !suspectedLoss.atMost().isAheadOf(candidate);
    }

    /**
     * Assesses a suspect log from the reports of the reachable replicas, including the replica's own. The reports must
     * have been requested at once, after the log became suspect. Otherwise an entry could pass from a replica that
     * loses it before its report to one that has already reported.
     */
    public static Verdict review(SuspectedLoss suspectedLoss, List<LogReport> reports) {
        // A leader has all committed entries of earlier terms, and Ratis commits only what the leader has synced.
        var leader = reports.stream()
                .filter(report ->
                        report.ledTerm() >= Math.max(1, suspectedLoss.atMost().term()))
                .map(LogReport::last)
                .reduce(LogPosition::min);
        if (leader.isPresent()) {
            return new Complete(leader.get());
        }
        return reports.stream()
                .filter(report -> report.hasVoter(report.nodeId()))
                .reduce((best, other) -> other.last().isAheadOf(best.last()) ? other : best)
                .map(best -> review(best, reports))
                .orElseGet(() ->
                        new Absent(absent(reports.stream().flatMap(report -> report.voters().stream()), reports)));
    }

    private static Verdict review(LogReport best, List<LogReport> reports) {
        // Even a minority of absent voters counts: it may include a leader that still counts the lost acknowledgement.
        var absent = absent(
                reports.stream()
                        .filter(report -> report.configurationIndex() >= best.configurationIndex())
                        .flatMap(report -> report.voters().stream()),
                reports);
        if (!absent.isEmpty()) {
            return new Absent(absent);
        }
        // No copy of a later entry is left, so what looks like a torn write is treated as a torn write.
        long hadMore = reports.stream()
                .filter(report ->
                        best.hasVoter(report.nodeId()) && report.reached().isAheadOf(best.last()))
                .count();
        boolean committed =
                reports.stream().anyMatch(report -> report.committed().isAheadOf(best.last()));
        return committed || hadMore > best.voters().size() / 2 ? new Lost(best.last()) : new Complete(best.last());
    }

    private static List<Integer> absent(Stream<RaftMember> voters, List<LogReport> reports) {
        return voters.map(RaftMember::id)
                .filter(id -> reports.stream().noneMatch(report -> report.nodeId() == id))
                .distinct()
                .sorted()
                .toList();
    }
}
