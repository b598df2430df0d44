package io.takhin.daemon.metrics;

import static io.takhin.daemon.metrics.Metric.Subject.BACKUP;
import static io.takhin.daemon.metrics.Metric.Subject.CLIENTS;
import static io.takhin.daemon.metrics.Metric.Subject.DISK;
import static io.takhin.daemon.metrics.Metric.Subject.GROUPS;
import static io.takhin.daemon.metrics.Metric.Subject.NODE;
import static io.takhin.daemon.metrics.Metric.Subject.PROCESS;
import static io.takhin.daemon.metrics.Metric.Subject.REPLICATION;
import static io.takhin.daemon.metrics.Metric.Subject.TOPICS;
import static io.takhin.daemon.metrics.Metric.Type.COUNTER;
import static io.takhin.daemon.metrics.Metric.Type.GAUGE;
import static io.takhin.daemon.metrics.Metric.Type.HISTOGRAM;

import java.util.List;
import java.util.Locale;

/**
 * All metrics that a node exposes to Prometheus, in the order of the output. The reference, the dashboard and the alert
 * rules are generated from these definitions. Names are public API: new ones may be added, existing ones never change.
 */
enum Metric {
    INFO(NODE, GAUGE, "takhin_info", "The node and its version, as labels; always 1.", "node", "version"),
    READY(NODE, GAUGE, "takhin_ready", "1 if the node is ready to serve clients, else 0."),
    PROBE_SUCCESS(
            NODE,
            GAUGE,
            "takhin_probe_success",
            "1 if a check of the node's client probe passes, else 0: ready, listener-NAME, coordinators, transactions,"
                    + " disk, write, read or matching-listeners.",
            "check"),
    PROBLEM(
            NODE,
            GAUGE,
            "takhin_problem",
            "1 if the health of the cluster has a problem with this code, as the node knows it, else 0. The severity"
                    + " is error or warning.",
            "code",
            "severity"),
    UPTIME(NODE, GAUGE, "takhin_uptime_seconds", "Uptime of the process."),
    CERTIFICATE_EXPIRY(
            NODE,
            GAUGE,
            "takhin_certificate_expiration_timestamp_seconds",
            "Expiry time of a certificate that the node presents, in seconds since the epoch: node (between nodes),"
                    + " kafka, kafka-NAME (a further listener) or admin.",
            "certificate"),
    CONNECTIONS(CLIENTS, GAUGE, "takhin_connections", "Open connections of clients.", "listener"),
    CONNECTIONS_MAX(CLIENTS, GAUGE, "takhin_connections_max", "Maximum number of connections of clients.", "listener"),
    LOGINS_FAILED(CLIENTS, COUNTER, "takhin_logins_failed_total", "Failed logins."),
    DENIED(
            CLIENTS,
            COUNTER,
            "takhin_denied_total",
            "Requests that lacked a permission, whether or not they were refused."),
    THROTTLED(
            CLIENTS,
            COUNTER,
            "takhin_throttled_seconds_total",
            "Time for which clients were throttled because of quotas."),
    APPENDS_IN_FLIGHT(CLIENTS, GAUGE, "takhin_appends_in_flight", "Appends waiting for their acknowledgement."),
    APPENDS_IN_FLIGHT_BYTES(CLIENTS, GAUGE, "takhin_appends_in_flight_bytes", "Size of their batches."),
    COMMIT(
            CLIENTS,
            HISTOGRAM,
            "takhin_commit_seconds",
            "Latency from the arrival of an append to its durable acknowledgement."),
    LAG_RECORDS(
            GROUPS,
            GAUGE,
            "takhin_consumer_lag_records",
            "Records that a consumer group has not committed, as takhin group lag counts them, over all partitions of"
                    + " a topic. A partition without a committed offset counts with all its records, and an unreachable"
                    + " one up to its last known end.",
            "group",
            "topic"),
    LAG_SECONDS(
            GROUPS,
            GAUGE,
            "takhin_consumer_lag_seconds",
            "How long ago the oldest of them was appended; 0 without lag. For a record from before the node began to"
                    + " observe the group, its timestamp counts.",
            "group",
            "topic"),
    LAG_LEFT_OUT(
            GROUPS,
            GAUGE,
            "takhin_consumer_lag_left_out",
            "Omitted pairs of consumer group and topic, those with the smallest lag."),
    SHARE_RECORDS(
            GROUPS,
            COUNTER,
            "takhin_share_records_total",
            "Records of share groups in the partitions that the node led: delivered, accepted, released, rejected,"
                    + " renewed, expired (their lock), dead-lettered, or dead-letter-failed (archived while the"
                    + " dead-letter topic was not usable, or too large to be copied to it).",
            "event"),
    TOPIC_PARTITIONS(TOPICS, GAUGE, "takhin_topic_partitions", "Partitions.", "topic"),
    TOPIC_LEADS(TOPICS, GAUGE, "takhin_topic_leads", "Partitions that the node leads.", "topic"),
    TOPIC_BYTES(TOPICS, GAUGE, "takhin_topic_bytes", "Size of the segments on the node.", "topic"),
    TOPIC_APPENDS(
            TOPICS,
            COUNTER,
            "takhin_topic_appends_total",
            "Append requests to a partition, including refused ones.",
            "topic"),
    TOPIC_SCHEMA_VIOLATIONS(
            TOPICS,
            COUNTER,
            "takhin_topic_schema_violations_total",
            "Records that have violated the topic's schema validation, whether they were refused or only counted.",
            "topic"),
    TOPIC_APPEND_ERRORS(
            TOPICS,
            COUNTER,
            "takhin_topic_append_errors_total",
            "Append requests that were refused, failed, or whose outcome is unknown.",
            "topic"),
    TOPIC_RECORDS_IN(TOPICS, COUNTER, "takhin_topic_records_in_total", "Records appended through the node.", "topic"),
    TOPIC_BYTES_IN(
            TOPICS, COUNTER, "takhin_topic_bytes_in_total", "Size of the batches appended through the node.", "topic"),
    TOPIC_READS(
            TOPICS,
            COUNTER,
            "takhin_topic_reads_total",
            "Read requests to a partition, including refused and empty ones.",
            "topic"),
    TOPIC_READ_ERRORS(
            TOPICS, COUNTER, "takhin_topic_read_errors_total", "Read requests that were refused or failed.", "topic"),
    TOPIC_BYTES_OUT(
            TOPICS, COUNTER, "takhin_topic_bytes_out_total", "Size of the batches read from the node.", "topic"),
    TOPICS_LEFT_OUT(TOPICS, GAUGE, "takhin_topics_left_out", "Omitted topics, the least busy ones."),
    REPLICAS_OFFLINE(
            REPLICATION,
            GAUGE,
            "takhin_replicas_offline",
            "Partitions whose replica on the node is offline, by cause: disk-full, damaged, io-error or other.",
            "cause"),
    REPLICA_OFFLINE(
            REPLICATION,
            GAUGE,
            "takhin_replica_offline",
            "1 for each offline replica, at most 100 by cause.",
            "topic",
            "partition",
            "cause"),
    REPLICAS_REPAIRED(
            REPLICATION,
            COUNTER,
            "takhin_replicas_repaired_total",
            "Damaged replicas that were repaired from another node."),
    RAFT_LEADS(REPLICATION, GAUGE, "takhin_raft_leads", "1 if the node leads the Raft group, else 0.", "raft_group"),
    RAFT_HAS_LEADER(
            REPLICATION,
            GAUGE,
            "takhin_raft_has_leader",
            "1 if the node knows a leader of the Raft group, else 0.",
            "raft_group"),
    RAFT_TERM(REPLICATION, GAUGE, "takhin_raft_term", "The term.", "raft_group"),
    RAFT_COMMIT_INDEX(REPLICATION, GAUGE, "takhin_raft_commit_index", "The commit index.", "raft_group"),
    RAFT_APPLIED_INDEX(
            REPLICATION,
            GAUGE,
            "takhin_raft_applied_index",
            "The index up to which entries are applied on the node.",
            "raft_group"),
    RAFT_PENDING(
            REPLICATION, GAUGE, "takhin_raft_pending", "Uncommitted entries in the node's Raft log.", "raft_group"),
    RAFT_COPIED(
            REPLICATION,
            COUNTER,
            "takhin_raft_copied_bytes_total",
            "Records that the node has copied from others to fill or repair its replica of a data group.",
            "raft_group"),
    RAFT_SNAPSHOT(
            REPLICATION,
            GAUGE,
            "takhin_raft_snapshot_timestamp_seconds",
            "Time of the newest snapshot on the node, in seconds since the epoch.",
            "raft_group"),
    RAFT_FOLLOWER_LAG(
            REPLICATION,
            GAUGE,
            "takhin_raft_follower_lag_entries",
            "Entries that a follower lags behind; reported only by the leader.",
            "raft_group",
            "follower"),
    LOG_BYTES(DISK, GAUGE, "takhin_log_bytes", "Size of the partition logs."),
    DISK_FREE(
            DISK,
            GAUGE,
            "takhin_disk_free_bytes",
            "Free space on the disk of the data directory, or on that of the Raft log if it has less."),
    DISK_TOTAL(DISK, GAUGE, "takhin_disk_total_bytes", "Size of the disk."),
    DISK_RESERVE(DISK, GAUGE, "takhin_disk_reserve_bytes", "With less free space, writes are refused."),
    BACKUP_AGE(
            BACKUP,
            GAUGE,
            "takhin_backup_age_seconds",
            "Age of the cluster's newest restore point; the node's uptime if it knows of none that is intact."),
    BACKUP_REHEARSED(
            BACKUP,
            GAUGE,
            "takhin_backup_rehearsal_timestamp_seconds",
            "When takhin backup verify --restore last succeeded with the current full copy; 0 if it never has."),
    BACKUP_PENDING(
            BACKUP,
            GAUGE,
            "takhin_backup_pending_bytes",
            "Estimated size of the records that the next restore point still waits for."),
    BACKUP_BYTES(BACKUP, COUNTER, "takhin_backup_bytes_total", "Bytes stored in the backup."),
    BACKUP_REQUESTS(BACKUP, COUNTER, "takhin_backup_requests_total", "Requests to the store of the backup."),
    BACKUP_ERRORS(BACKUP, COUNTER, "takhin_backup_errors_total", "Those that failed."),
    MIRROR_CURRENT(
            Subject.MIRRORS,
            GAUGE,
            "takhin_mirror_current",
            "1 if the partitions that the node leads are current, otherwise 0. The empty topic stands for the updates"
                    + " of topics and committed offsets.",
            "mirror",
            "topic"),
    MIRROR_LAG_RECORDS(
            Subject.MIRRORS,
            GAUGE,
            "takhin_mirror_lag_records",
            "Offsets of these partitions that are not copied; absent if unknown.",
            "mirror",
            "topic"),
    MIRROR_LAG_SECONDS(
            Subject.MIRRORS,
            GAUGE,
            "takhin_mirror_lag_seconds",
            "Time since they last had all records of the source; absent if unknown.",
            "mirror",
            "topic"),

    CPU(PROCESS, COUNTER, "process_cpu_seconds_total", "CPU time used."),
    OPEN_FILES(PROCESS, GAUGE, "process_open_fds", "Open file descriptors."),
    OPEN_FILES_MAX(PROCESS, GAUGE, "process_max_fds", "Maximum number of file descriptors."),
    MAPPINGS(PROCESS, GAUGE, "takhin_mappings", "Memory mappings."),
    MAPPINGS_MAX(PROCESS, GAUGE, "takhin_mappings_max", "Maximum number of memory mappings."),
    RESIDENT(PROCESS, GAUGE, "process_resident_memory_bytes", "Resident memory."),
    HEAP_USED(PROCESS, GAUGE, "takhin_heap_used_bytes", "Heap in use."),
    HEAP_MAX(PROCESS, GAUGE, "takhin_heap_max_bytes", "Maximum heap."),
    DIRECT(PROCESS, GAUGE, "takhin_direct_bytes", "Direct buffers, outside the heap."),
    THREADS(PROCESS, GAUGE, "takhin_threads", "Platform threads."),
    GC(PROCESS, COUNTER, "takhin_gc_total", "Garbage collections."),
    GC_SECONDS(PROCESS, COUNTER, "takhin_gc_seconds_total", "Time spent in garbage collection."),
    POOL_USED(
            PROCESS,
            GAUGE,
            "takhin_memory_pool_used_bytes",
            "Reserved memory of a pool for data of clients and other nodes.",
            "pool"),
    POOL_MAX(PROCESS, GAUGE, "takhin_memory_pool_max_bytes", "Size of the pool.", "pool"),
    POOL_REFUSALS(
            PROCESS,
            COUNTER,
            "takhin_memory_pool_refusals_total",
            "Reservations that found no free memory in time.",
            "pool");

    /** Prometheus's metric types. */
    enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM;

        /** The type's name in the text format. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The subject of a metric. The reference has a section for each. */
    enum Subject {
        NODE("The node"),
        CLIENTS("Clients"),
        GROUPS("Consumer groups"),
        TOPICS("Topics"),
        REPLICATION("Replication"),
        DISK("Disk"),
        BACKUP("Continuous backup"),
        MIRRORS("Mirrors"),
        PROCESS("Process and memory");

        private final String title;

        Subject(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    private final Subject subject;
    private final Type type;
    private final String id;
    private final String help;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<String> labels;

    Metric(Subject subject, Type type, String id, String help, String... labels) {
        this.subject = subject;
        this.type = type;
        this.id = id;
        this.help = help;
        this.labels = List.of(labels);
    }

    Subject subject() {
        return subject;
    }

    Type type() {
        return type;
    }

    /** The metric's name in Prometheus, including its unit. */
    String id() {
        return id;
    }

    String help() {
        return help;
    }

    /** The names of the labels, in order. */
    List<String> labels() {
        return labels;
    }
}
