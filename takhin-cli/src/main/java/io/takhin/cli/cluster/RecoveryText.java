package io.takhin.cli.cluster;

import io.takhin.cli.output.Text;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.model.TopicNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes what a recovery discards, and which nodes it excludes. */
final class RecoveryText {

    private static final int RANGES_SHOWN = 100;
    private static final int PARTITIONS_SHOWN = 20;

    private RecoveryText() {}

    /** The lines of a plan, followed by those for damaged partitions. */
    static List<String> lines(ClusterRecover.Plan plan, List<ClusterRecoverPartition.Reply> damaged) {
        var lines = new ArrayList<String>();
        if (plan.loses()) {
            lines.add("surviving nodes: " + String.join(", ", plan.survivors()));
        }
        if (!plan.lostNodes().isEmpty()) {
            lines.add("lost nodes: " + String.join(", ", plan.lostNodes()));
        }
        var metadata = plan.metadata();
        if (metadata != null) {
            lines.add("metadata: continues from node " + metadata.node()
                    + (metadata.promoted() ? ", a learner that becomes a voter" : "")
                    + "; changes of topics, configs and ACLs after its entry " + metadata.index() + " are lost");
        }
        plan.groups().forEach(group -> lines.addAll(lines(group)));
        if (plan.hasCopies()) {
            lines.add("earlier copies may lack these records or have others; they are not used, but kept until you"
                    + " acknowledge the recovery; --dry-run -o json lists them, and takhin node restore-topic"
                    + " reads them");
        }
        damaged.forEach(partition -> lines.add(partition.topic() + "-" + partition.partition()
                + ": has no intact replica, and continues with what is left, " + loss(partition.loss())));
        return lines;
    }

    private static List<String> lines(ClusterRecover.LostDataGroup group) {
        var lines = new ArrayList<String>();
        var partitions = Text.count(group.partitionCount(), "partition");
        lines.add(group.group() + ": "
                + (group.node() == null
                        ? "no node has a replica, so ALL RECORDS of its " + partitions + " are lost"
                        : "continues from node " + group.node() + ", with " + partitions));
        var shown = group.partitions().stream()
                .filter(end -> end.damaged() || !TopicNames.isInternal(end.topic()))
                .sorted(Comparator.comparing((ClusterRecover.PartitionEnd end) -> !end.damaged())
                        .thenComparing(end -> end.copies().isEmpty()))
                .limit(PARTITIONS_SHOWN)
                .toList();
        shown.forEach(end -> lines.add("  " + end.topic() + "-" + end.partition()
                + (group.node() == null ? "" : ": records from offset " + end.endOffset() + " on may be lost")
                + (end.damaged() ? ", and earlier ones too, since this replica is damaged or incomplete" : "")
                + end.copies().stream()
                        .map(copy -> "; node " + copy.node() + " has an earlier copy in " + copy.directory())
                        .collect(Collectors.joining())));
        var internal = group.partitions().stream()
                .filter(end -> !end.damaged() && TopicNames.isInternal(end.topic()))
                .collect(
                        Collectors.groupingBy(ClusterRecover.PartitionEnd::topic, TreeMap::new, Collectors.counting()));
        internal.forEach((topic, count) -> lines.add("  " + Text.count(count, "partition") + " of " + topic));
        long more = group.partitionCount()
                - shown.size()
                - internal.values().stream().mapToLong(Long::longValue).sum();
        if (more > 0) {
            lines.add("  and " + more + " more, see --dry-run -o json");
        }
        long hidden = group.damagedCount()
                - shown.stream().filter(ClusterRecover.PartitionEnd::damaged).count();
        if (hidden > 0) {
            lines.add("  the replicas of " + hidden + " of those are damaged or incomplete");
        }
        return lines;
    }

    private static String loss(ClusterRecoverPartition.Loss loss) {
        var ranges = loss.ranges().stream()
                .limit(RANGES_SHOWN)
                .map(range -> range.first() + (range.last() > range.first() ? " to " + range.last() : ""))
                .collect(Collectors.joining(
                        ", ", " (", loss.ranges().size() > RANGES_SHOWN ? " and more, see -o json)" : ")"));
        return (loss.lostOffsets() == 0
                        ? "losing no records"
                        : "losing " + Text.count(loss.lostOffsets(), "offset") + ranges)
                + (loss.lostTransactions() == 0
                        ? ""
                        : ", including records of " + Text.count(loss.lostTransactions(), "transaction")
                                + " whose outcome is lost")
                + (loss.revivedBefore() == 0
                        ? ""
                        : ", possibly bringing back keys that were deleted before offset " + loss.revivedBefore())
                + (loss.unverifiedOffsets() == 0
                        ? ""
                        : ", keeping " + Text.count(loss.unverifiedOffsets(), "offset")
                                + " with a valid CRC, of which no manifest confirms that they are complete and"
                                + " belong to this partition");
    }
}
