package io.takhin.common.admin.metrics;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A node's counters since its start, and its current state. Rates and percentiles are differences of two readings.")
public record NodeMetrics(
        @Doc("The id of the node.") String nodeId,
        @Doc("Its version.") String version,
        @Doc("Time of the reading, in ms since the epoch.") long atMs,
        @Doc("Uptime of its process, in ms.") long uptimeMs,
        @Doc("Whether it is ready.") boolean ready,
        @Doc("Open connections.") Connections connections,
        @Doc("Appends in flight.") Appends appends,

        @Doc("Latency from the arrival of an append to its durable acknowledgement.")
        Latency commit,

        @Doc("Topics by name; if there are more than requested, the busiest ones.")
        List<TopicMetrics> topics,

        @Doc("The number of omitted topics.") int topicsLeftOut,
        @Doc("Its Raft groups; empty on a standalone node.") List<RaftGroup> groups,

        @Doc("Its disk.") Disk disk,
        @Doc("Its process.") ProcessMetrics process,

        @Doc("The pools of memory for data of clients and other nodes.")
        List<MemoryPool> memory,

        @Doc("Requests since the start that lacked a permission.")
        long deniedRequests,

        @Doc("Failed logins since the start.") long failedLogins,

        @Doc("Total time for which clients were throttled because of quotas since the start, in ms.")
        long throttledMs,

        @Doc("The lag of consumer groups that the node coordinates; at most 1000 pairs of group and topic, those"
                + " with the largest lag.")
        List<ConsumerLag> consumerLag,

        @Doc("The number of omitted pairs of consumer group and topic.")
        int consumerLagLeftOut,

        @Doc("Its offline replicas by cause.") List<OfflineReplicas> offlineReplicas,
        @Doc("Its certificates.") List<Certificate> certificates,

        @Doc("Damaged replicas that were repaired from another node since the start.")
        long repairedReplicas,

        @Doc("What it stores in the continuous backup; absent without one.") @Nullable
        BackupMetrics backup,

        @Doc("The checks of its client probe; empty while it starts.")
        List<Check> checks,

        @Doc("What share groups have done since the start with records of the partitions that it led.")
        List<ShareRecords> shareRecords,

        @Doc("The mirrored topics in which it leads partitions.")
        List<MirrorLag> mirrors) {

    /** Default maximum number of topics in a reply. */
    public static final int TOPICS_DEFAULT = 1000;

    /** Upper limit for the number of topics in a reply. */
    public static final int TOPICS_MAX = 10_000;

    /** Copies the lists. */
    public NodeMetrics {
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
        memory = List.copyOf(memory);
        consumerLag = List.copyOf(consumerLag);
        offlineReplicas = List.copyOf(offlineReplicas);
        certificates = List.copyOf(certificates);
        checks = List.copyOf(checks);
        shareRecords = List.copyOf(shareRecords);
        mirrors = List.copyOf(mirrors);
    }

    @Doc("What to return.")
    public record Request(
            @Doc("Maximum number of topics, up to 10000; 0 means 1000.")
            int maxTopics) {}

    @Doc("A bounded amount of memory for one kind of data.")
    public record MemoryPool(
            @Doc("Its name.") String name,
            @Doc("Reserved memory, in bytes.") long usedBytes,
            @Doc("Its size, in bytes.") long maxBytes,

            @Doc("Reservations that failed since the start.")
            long refusals) {}

    @Doc("A number of records of share groups.")
    public record ShareRecords(
            @Doc("What happened: delivered, accepted, released, rejected, renewed, expired, dead-lettered or"
                    + " dead-letter-failed.")
            String event,

            @Doc("How often.") long count) {}

    @Doc("A check in which a node does what its clients do.")
    public record Check(
            @Doc("Its name: ready, listener-NAME, coordinators, transactions, disk, write, read or matching-listeners.")
            String name,

            @Doc("False if it fails; the health has the reason.")
            boolean passed) {}

    @Doc("A certificate that a node presents.")
    public record Certificate(
            @Doc("The purpose: node (between nodes), kafka, kafka-NAME (a further listener) or admin.")
            String name,

            @Doc("Expiry time, in ms since the epoch.") long expiresAtMs) {}

    @Doc("Number of connections.")
    public record Connections(
            @Doc("Connections of Kafka clients.") int kafka,

            @Doc("Connections of admin clients, including this one.")
            int admin,

            @Doc("Maximum number of connections of Kafka clients.")
            int kafkaMax,

            @Doc("Maximum number of connections of admin clients.")
            int adminMax) {}

    @Doc("Appends waiting for their acknowledgement.")
    public record Appends(
            @Doc("Number of appends.") long inFlight,
            @Doc("Bytes of their batches.") long inFlightBytes) {}

    @Doc("The disk that holds a node's data directory.")
    public record Disk(
            @Doc("Size of the partition logs, in bytes.") long logBytes,
            @Doc("Free space, in bytes.") long freeBytes,
            @Doc("Total size, in bytes.") long totalBytes,

            @Doc("The reserve, in bytes: with less free space writes are refused.")
            long reserveBytes) {}
}
