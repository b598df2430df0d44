package io.takhin.common.admin.group;

import io.takhin.common.json.Doc;
import java.util.List;

/** Method group.lag-history. */
public final class ConsumerGroupLagHistory {

    /** Stands for a lag that was not measured. */
    public static final long UNKNOWN = -1;

    private ConsumerGroupLagHistory() {}

    @Doc("The consumer group.")
    public record Request(
            @Doc("The group's name.") String name,

            @Doc("Only points after this time, in ms since the epoch; 0 for all.")
            long sinceMs) {}

    @Doc("The lag of a consumer group in the last hour, for the time in which the answering node was its coordinator.")
    public record Reply(
            @Doc("The time of each measurement, in ms since the epoch, oldest first.")
            List<Long> atMs,

            @Doc("Each partition, by topic and number.") List<Partition> partitions) {}

    @Doc("The lag in one partition.")
    public record Partition(
            @Doc("The topic's name.") String topic,
            @Doc("The partition's number.") int partition,

            @Doc("Unread records at each time; -1 if unknown.")
            List<Long> records) {}
}
