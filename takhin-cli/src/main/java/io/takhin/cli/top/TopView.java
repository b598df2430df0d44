package io.takhin.cli.top;

import io.takhin.cli.command.Values;
import io.takhin.cli.output.ShortNumbers;
import io.takhin.cli.output.Text;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.json.Doc;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

@Doc("The change of a cluster between two readings of all its nodes.")
public record TopView(
        @Doc("The cluster's id.") String clusterId,

        @Doc("The id of the metadata leader; absent when there is none.") @Nullable
        String leader,

        @Doc("Whether records are replicated by Raft.") boolean consensus,

        @Doc("When the later reading was taken, in ms since the epoch.")
        long atMs,

        @Doc("The time between the readings, in ms.") long intervalMs,
        @Doc("All nodes together.") Traffic total,
        @Doc("The nodes, by id.") List<Node> nodes,
        @Doc("The topics, by name.") List<Topic> topics,
        @Doc("The number of topics hidden by the filter.") int topicsLeftOut,

        @Doc("The Raft groups, as reported by their leaders.")
        List<Group> groups,

        @Doc("The lag of consumer groups, by topic.") List<ConsumerLag> consumers,

        @Doc("The number of pairs of consumer group and topic whose lag the nodes have omitted: each reports only its"
                + " 1000 largest.")
        int consumersLeftOut,

        @Doc("The mirrors, by name; each with the worst state and the largest lag that a reachable node reports.")
        List<Mirror> mirrors) {

    /** Copies the lists. */
    public TopView {
        nodes = List.copyOf(nodes);
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
        consumers = List.copyOf(consumers);
        mirrors = List.copyOf(mirrors);
    }

    @Doc("A mirror.")
    public record Mirror(
            @Doc("Its name.") String name,

            @Doc("The worst state of its partitions; unknown at best while a node is unreachable.")
            MirrorStatus.State state,

            @Doc("The offsets that are known not to be copied.")
            long lagRecords,

            @Doc("The largest known lag of a topic, in ms.") long lagMs) {

        /** The mirror's name, state and lag in one line. */
        String text() {
            return name + " " + Values.name(state)
                    + (state.compareTo(MirrorStatus.State.CATCHING_UP) > 0
                            ? ""
                            : ", lag " + ShortNumbers.number(lagRecords) + " (" + ShortNumbers.span(lagMs) + ")");
        }
    }

    /** Returns a note if the nodes have omitted the lag of some consumer groups; otherwise empty. */
    Optional<String> lagNote() {
        return consumersLeftOut == 0
                ? Optional.empty()
                : Optional.of("incomplete: nodes omit the smallest " + Text.count(consumersLeftOut, "lag")
                        + "; see: takhin group lag");
    }

    @Doc("Rates between the readings.")
    public record Traffic(
            @Doc("Bytes of batches appended per second.") double bytesInPerSecond,
            @Doc("Bytes of batches read per second.") double bytesOutPerSecond,
            @Doc("Records appended per second.") double recordsInPerSecond,

            @Doc("Durable appends that were acknowledged.") long commits,

            @Doc("Median latency, in µs.") long commitP50Us,

            @Doc("90th percentile, in µs.") long commitP90Us,

            @Doc("99th percentile, in µs.") long commitP99Us,

            @Doc("99.9th percentile, in µs.") long commitP999Us,

            @Doc("Maximum latency, in µs.") long commitMaxUs) {}

    @Doc("A node. All numbers are 0 if it was unreachable.")
    public record Node(
            @Doc("Its id.") String id,
            @Doc("Its admin address.") String address,
            @Doc("Whether it answered.") boolean reachable,

            @Doc("Why it did not answer; absent when it did.") @Nullable
            String problem,

            @Doc("Whether it is ready.") boolean ready,
            @Doc("The number of partitions that it leads.") int leads,

            @Doc("Its largest lag in entries in any Raft group; absent on a standalone node, or"
                    + " when no leader reports it.")
            @Nullable
            Long lagEntries,

            @Doc("Its rates.") Traffic traffic,

            @Doc("Appends waiting for their acknowledgement.")
            long inFlight,

            @Doc("Connected Kafka and admin clients.") int connections,

            @Doc("CPU time it used, in percent of one core.")
            double cpuPercent,

            @Doc("Heap in use, in bytes.") long heapUsedBytes,
            @Doc("Maximum heap, in bytes.") long heapMaxBytes,
            @Doc("Size of its partition logs, in bytes.") long logBytes,

            @Doc("What it copies from other nodes to fill or repair replicas, in bytes per second.")
            double copiedBytesPerSecond,

            @Doc("Free space on its disk, in bytes.") long diskFreeBytes,
            @Doc("Size of its disk, in bytes.") long diskTotalBytes,

            @Doc("Time for which its clients were throttled because of quotas, in ms.")
            long throttledMs,

            @Doc("Uptime of its process, in ms.") long uptimeMs,
            @Doc("Its version.") String version) {}

    @Doc("A topic.")
    public record Topic(
            @Doc("Its name.") String name,
            @Doc("The number of partitions.") int partitions,
            @Doc("Bytes of batches appended per second.") double bytesInPerSecond,
            @Doc("Bytes of batches read per second.") double bytesOutPerSecond,
            @Doc("Records appended per second.") double recordsInPerSecond,
            @Doc("Append and read requests per second.") double requestsPerSecond,

            @Doc("Append and read requests per second that were refused or failed.")
            double errorsPerSecond,

            @Doc("Size of its segments on the node that has most of them, in bytes.")
            long sizeBytes,

            @Doc("The largest lag of any consumer group, in records; absent when there is none" + " known.") @Nullable
            Long lag) {

        /** Sum of bytes in and out. */
        double bytesPerSecond() {
            return bytesInPerSecond + bytesOutPerSecond;
        }
    }

    @Doc("The lag of a consumer group in a topic.")
    public record ConsumerLag(
            @Doc("The consumer group.") String group,
            @Doc("The topic.") String topic,

            @Doc("Records between its committed offsets and the ends of the partitions.")
            long lag) {}

    @Doc("A Raft group, as reported by its leader, or by another member if the leader is unreachable.")
    public record Group(
            @Doc("Its name: metadata, or data- and a number.")
            String name,

            @Doc("The id of its leader; absent when none is known.") @Nullable
            String leader,

            @Doc("The term.") long term,

            @Doc("The commit index.") long commitIndex,

            @Doc("Entries that are not committed yet.") long pending,

            @Doc("The lag of the slowest follower, in entries.")
            long lagEntries) {}
}
