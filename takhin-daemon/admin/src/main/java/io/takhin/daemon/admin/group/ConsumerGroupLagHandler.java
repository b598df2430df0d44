package io.takhin.daemon.admin.group;

import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.admin.UnaryHandler;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import io.takhin.daemon.port.group.ConsumerPosition;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.UnreadRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Method group.lag. The reply includes all partitions of the topics that the consumer group reads or has committed
 * offsets for, or of explicitly requested topics. Deleted partitions are omitted.
 */
public final class ConsumerGroupLagHandler implements UnaryHandler<ConsumerGroupLag.Request, ConsumerGroupLag.Reply> {

    private final RecordBatches records;
    private final ConsumerGroups groups;
    private final Offsets offsets;

    /** Computes the lag of consumer groups. */
    public ConsumerGroupLagHandler(Partitions partitions, RecordBatches records, ConsumerGroupAdmin groups) {
        this.records = records;
        this.groups = new ConsumerGroups(partitions, groups);
        this.offsets = new Offsets(partitions);
    }

    @Override
    public ConsumerGroupLag.Reply handle(ConsumerGroupLag.Request request, Call call) {
        var found = groups.describe(request.name(), call);
        var positions = groups.positions(found, call);
        var requested = new HashSet<>(request.topics());
        var shown = new TreeSet<>(ConsumerGroups.ORDER);
        shown.addAll(positions.keySet());
        shown.removeIf(partition -> !requested.isEmpty() && !requested.contains(partition.topic()));
        shown.addAll(groups.ofTopics(requested));
        // Looked up once, because topics can be deleted meanwhile.
        var existing = new LinkedHashMap<NamedPartition, PartitionId>();
        shown.forEach(partition -> groups.partition(partition).ifPresent(id -> existing.put(partition, id)));
        var partitions = partitions(existing, positions, call);
        boolean share = found.group().protocol().equals(ConsumerGroupAdmin.SHARE);
        return new ConsumerGroupLag.Reply(
                request.name(),
                found.group().state(),
                ConsumerGroupLag.total(partitions),
                partitions,
                share ? Boolean.TRUE : null);
    }

    private List<ConsumerGroupLag.Partition> partitions(
            SequencedMap<NamedPartition, PartitionId> existing,
            Map<NamedPartition, ConsumerPosition> positions,
            Call call) {
        var shown = List.copyOf(existing.keySet());
        var ids = List.copyOf(existing.values());
        var ranges = offsets.ranges(ids, Isolation.READ_UNCOMMITTED, call);
        var unread = new ArrayList<CompletableFuture<Boolean>>();
        for (int i = 0; i < ids.size(); i++) {
            unread.add(UnreadRecords.any(
                    records,
                    ids.get(i),
                    positions
                            .getOrDefault(shown.get(i), ConsumerPosition.NONE)
                            .firstUnread(ranges.get(i).start()),
                    ranges.get(i).end()));
        }
        var partitions = new ArrayList<ConsumerGroupLag.Partition>();
        for (int i = 0; i < ids.size(); i++) {
            var partition = shown.get(i);
            var position = positions.getOrDefault(partition, ConsumerPosition.NONE);
            var range = ranges.get(i);
            boolean any = call.result(unread.get(i));
            partitions.add(new ConsumerGroupLag.Partition(
                    partition.topic(),
                    partition.partition(),
                    position.committed(),
                    range.end(),
                    any ? position.lag(range.end() - position.firstUnread(range.start())) : 0,
                    position.member()));
        }
        return List.copyOf(partitions);
    }
}
