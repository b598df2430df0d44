package io.takhin.common.admin.cluster;

import io.takhin.common.json.RecordShape;
import java.util.List;
import java.util.Optional;

/**
 * All kinds of problems that the health reports. docs/reference/problems.md and the alert rules are generated from
 * them. Their codes are public API: new ones may be added, existing ones never change.
 */
public enum Problem {
    NODE_DOWN(
            Subject.NODE,
            Effect.DELAYS_RESTARTS,
            "A node does not answer.",
            "Start the node. If it is lost, do what the message or the other problems say."),
    NOT_READY(
            Subject.NODE,
            Effect.DELAYS_RESTARTS,
            "The answering node is starting, waits to be added to a cluster, or has no leader to follow.",
            "Do what the message says; otherwise wait with takhin wait ready, and start the nodes that are" + " down."),
    NODE_NOT_SERVING(
            Subject.NODE,
            Effect.DELAYS_RESTARTS,
            "A node is starting, stopping or stuck, and serves no clients.",
            "Wait until it has started; otherwise read its log."),
    NODE_REFUSED(
            Subject.NODE,
            Effect.DELAYS_RESTARTS,
            "A node was refused: it is a copy, belongs to another cluster, has lost data, or has another node's"
                    + " address or id.",
            "Do what the message says."),
    UNSUPPORTED_LEVEL(
            Subject.NODE,
            Effect.DELAYS_RESTARTS,
            "A node runs a release that is too old for the feature level of the cluster.",
            "Install the release of the other nodes on it, and start it again."),
    LISTENER_MISMATCH(
            Subject.NODE,
            Effect.ERROR,
            "The Kafka listeners of two nodes differ, so clients can use only some nodes.",
            "Give all nodes the same settings in section kafka, each with its own address."),
    OIDC_FAILING(
            Subject.NODE,
            Effect.ERROR,
            "A node can't get the keys of the identity provider.",
            "Check the provider, and section oidc of the configuration."),
    ACL_INEFFECTIVE(
            Subject.CLIENT,
            Effect.WARNING,
            "An ACL can't have its apparent effect, for instance because tokens have no groups.",
            "Correct or remove the ACL, or check section oidc of the configuration."),
    DEAD_LETTERS_DROPPED(
            Subject.CLIENT,
            Effect.WARNING,
            "The dead-letter topic of a share group is missing or refuses dead letters, or has done so in the last"
                    + " hour.",
            "Give the group a topic with errors.deadletterqueue.group.enable=true, without compaction, schema"
                    + " validation and a small max.message.bytes."),
    LINK_DOWN(
            Subject.NODE,
            Effect.WARNING,
            "A node reaches another only through a third one.",
            "Check the network and the firewalls between them."),
    CLOCK_SKEW(
            Subject.NODE,
            Effect.WARNING,
            "The clock of a node differs from those of the others by more than a minute.",
            "Synchronize the clocks, for instance by NTP."),
    DEFAULTS_MISMATCH(
            Subject.NODE,
            Effect.WARNING,
            "The topics.configs of a node differ from the topic defaults of the cluster, and have no effect.",
            "Correct the configuration of the node. If its values are the right ones, use takhin topic set-defaults,"
                    + " but a shorter retention deletes records of existing topics."),
    REGISTRY_OFF(
            Subject.NODE,
            Effect.WARNING,
            "The schema registry is off on a node, although the topic _schemas belongs to it.",
            "Set schemaRegistry.listen on the node. To give the registry up, turn it off on all nodes, and run: takhin"
                    + " topic alter _schemas -c deletion.protection=false"),
    RESOURCES_LOW(
            Subject.NODE,
            Effect.WARNING,
            "A node uses 80 % of its file descriptors or memory mappings.",
            "Raise the limit that the message names."),
    QUORUM_LOST(
            Subject.RAFT_GROUP,
            Effect.DELAYS_RESTARTS,
            "A data group has lost the majority of its replicas, so its partitions are unavailable.",
            "Start any nodes that the message names; run takhin recover only if their disks are lost."),
    RAFT_LOG_INCOMPLETE(
            Subject.RAFT_GROUP,
            Effect.DELAYS_RESTARTS,
            "A Raft group elects no leader, because acknowledged entries may be missing.",
            "Start the node that the message names; accept the loss only if no node has the entries."),
    RAFT_LOG_DIVERGED(
            Subject.RAFT_GROUP,
            Effect.DELAYS_RESTARTS,
            "A node has committed entries that the leader lacks.",
            "Choose one of the two histories, as the message describes."),
    REPLICA_SLOW(
            Subject.RAFT_GROUP,
            Effect.DELAYS_RESTARTS,
            "A node stores the entries of a data group, but applies them too late to take over.",
            "Check its disk and CPU, or lower the load; takhin wait in-sync then waits for it."),
    LOW_TOLERANCE(
            Subject.RAFT_GROUP,
            Effect.DELAYS_RESTARTS,
            "The cluster can lose fewer nodes than health --min-tolerance requires.",
            "Start the nodes that are down, or add voters."),
    RAFT_FILE_DAMAGED(
            Subject.RAFT_GROUP,
            Effect.WARNING,
            "At its start, a node found a damaged Raft log or snapshot, or could not write the copy of a"
                    + " snapshot.",
            "Check the disk, then run takhin health --acknowledge against that node."),
    NO_LEADER(
            Subject.PARTITION,
            Effect.DELAYS_RESTARTS,
            "The metadata or some partitions have no leader.",
            "Wait for the election; if it does not end, start the nodes that are down."),
    UNDER_REPLICATED(
            Subject.PARTITION,
            Effect.DELAYS_RESTARTS,
            "Partitions have fewer replicas in sync than their replication factor.",
            "Start any nodes that are down; takhin wait in-sync then waits for the replicas."),
    REPLICA_OFFLINE(
            Subject.PARTITION,
            Effect.YIELDS_LEADERSHIP,
            "The log of a partition has failed on a node.",
            "Remove the cause; the replica then catches up. If no replica is intact, run takhin recover."),
    LOG_DAMAGED(
            Subject.PARTITION,
            Effect.DELAYS_RESTARTS,
            "The only replica of a partition is damaged, and consumers stop at the damage.",
            "Restore the topic from a backup, or discard the damaged records with takhin recover; a standalone node"
                    + " has to be converted first."),
    REPLICAS_DIFFER(
            Subject.PARTITION,
            Effect.ERROR,
            "The last takhin cluster verify against a node has found replicas that differ.",
            "Replace the node that differs, and keep its files. Then run takhin cluster verify again, against the node"
                    + " that reports this."),
    ENTRY_SKIPPED(
            Subject.PARTITION,
            Effect.DELAYS_RESTARTS,
            "All replicas have skipped a committed entry that they could not apply.",
            "Report it with the output of takhin debug bundle, then run takhin health --acknowledge against that"
                    + " node."),
    DELETION_PAUSED(
            Subject.RAFT_GROUP,
            Effect.ERROR,
            "Retention and compaction are paused after a recovery of the metadata.",
            "Check the output of takhin export. Then run takhin health --acknowledge, which deletes the records"
                    + " of topics that it does not list."),
    COPIES_KEPT(
            Subject.RAFT_GROUP,
            Effect.WARNING,
            "The replicas that a recovery has discarded are kept, since they may be the last copy of some records.",
            "Run takhin cluster verify. Read what you need from logs/.trash with takhin node restore-topic, then run"
                    + " takhin health --acknowledge."),
    RECORDS_LOST(
            Subject.PARTITION,
            Effect.WARNING,
            "A recovery has discarded the damaged records of a partition.",
            "If they are needed, restore them from a backup, or within a day from the files in logs/.trash."
                    + " Then run takhin health --acknowledge against that node."),
    REPLICA_REPAIRED(
            Subject.PARTITION,
            Effect.WARNING,
            "A damaged replica was repaired from another node.",
            "Check the disk, then run takhin health --acknowledge against that node."),
    NOT_COMPACTED(
            Subject.PARTITION,
            Effect.WARNING,
            "The compaction of a log fails, so the log grows.",
            "Remove the cause that the message names."),
    TOO_FEW_NODES(
            Subject.PARTITION,
            Effect.WARNING,
            "Topics have a higher replication factor than the cluster has nodes.",
            "Add nodes with takhin add-voter, or lower the factor with takhin topic alter."),
    RACK_LOSS(
            Subject.PARTITION,
            Effect.WARNING,
            "The loss of one rack would stop the cluster or some partitions.",
            "Spread the nodes over three racks, and use a replication factor of at least 3."),
    STORAGE_FAILED(
            Subject.DISK,
            Effect.REFUSES_LEADERSHIP,
            "A node has had an I/O error, and accepts no more changes.",
            "Check the disk and the node's log, then restart the node."),
    STORAGE_FULL(
            Subject.DISK,
            Effect.REFUSES_LEADERSHIP,
            "A disk has less free space than its reserve, so the node refuses records.",
            "Enlarge the disk, delete topics, or shorten their retention."),
    STORAGE_LOW(
            Subject.DISK,
            Effect.WARNING,
            "A disk is more than 90 % full, has less than twice its reserve, or reaches the reserve within six hours.",
            "Enlarge the disk, or shorten the retention of large topics. takhin topic list shows their sizes, and"
                    + " takhin top their growth."),
    STORAGE_STALLED(
            Subject.DISK,
            Effect.REFUSES_LEADERSHIP,
            "A disk neither completes nor fails a write.",
            "Check the disk; stop the node if it does not recover."),
    LOGS_LOST(
            Subject.DISK,
            Effect.WARNING,
            "A node started without its partition logs, and copies those that other nodes have.",
            "Check its volume, then run takhin health --acknowledge against that node."),
    ORPHANED_RECORDS(
            Subject.DISK,
            Effect.WARNING,
            "A node has records that belong to no topic and were not deleted on request. It keeps them.",
            "Read what you need from them with takhin node restore-topic. Then run takhin health --acknowledge against"
                    + " that node, which deletes them after a day."),
    PROBE_FAILED(
            Subject.CLIENT,
            Effect.DELAYS_RESTARTS,
            "A node's periodic self-test, in which it acts as a client, has failed.",
            "Remove the cause that the message names; the node's log has more."),
    RECORD_SKIPPED(
            Subject.CLIENT,
            Effect.DELAYS_RESTARTS,
            "A coordinator can't read a record of its state, and uses the earlier state.",
            "Install the release that wrote it; or discard that state with takhin health --delete-unreadable"
                    + " against that node."),
    TRANSACTION_OVERDUE(
            Subject.CLIENT,
            Effect.ERROR,
            "A transaction is open beyond its timeout, so consumers with read_committed wait.",
            "Read the log of the node that reports it; the web UI lists the open transactions."),
    PRODUCERS_DELAYED(
            Subject.MEMORY,
            Effect.ERROR,
            "The memory for the state of producers is full, so new producers have to retry.",
            "Let applications reuse their producers, or give all nodes a larger heap."),
    STATE_LARGE(
            Subject.MEMORY,
            Effect.WARNING,
            "The state of consumer groups, transactions or producers uses 70 % of its memory or more.",
            "Delete what is unused, or give all nodes a larger heap."),
    WEBHOOK_FAILING(
            Subject.NODE,
            Effect.WARNING,
            "The receiver of a webhook does not accept its messages, so problems go unreported.",
            "Check the receiver, or correct the URL with takhin webhook set; then run takhin webhook test."),
    BACKUP_FAILING(
            Subject.BACKUP,
            Effect.ERROR,
            "The continuous backup stores no new restore points, or has damaged ones.",
            "See the reason with takhin backup status."),
    MIRROR_FAILING(
            Subject.MIRROR,
            Effect.ERROR,
            "A mirror has stopped copying a partition, or keeps failing.",
            "See the reason with takhin mirror status NAME.");

    /** What a problem is about. The reference has a section for each. */
    public enum Subject {
        NODE(false),
        RAFT_GROUP(false),
        PARTITION(true),
        DISK(true),
        CLIENT(true),
        MEMORY(false),
        BACKUP(true),
        MIRROR(false);

        private final boolean mayNameTopics;

        Subject(boolean mayNameTopics) {
            this.mayNameTopics = mayNameTopics;
        }

        /** Whether its messages may contain the names of topics, also in the path of a file. */
        public boolean mayNameTopics() {
            return mayNameTopics;
        }
    }

    /** The consequences of a problem, in ascending order. Each includes those before it. */
    private enum Effect {
        WARNING,
        ERROR,
        DELAYS_RESTARTS,
        YIELDS_LEADERSHIP,
        REFUSES_LEADERSHIP
    }

    private final Subject subject;
    private final Effect effect;
    private final String meaning;
    private final String nextStep;

    Problem(Subject subject, Effect effect, String meaning, String nextStep) {
        this.subject = subject;
        this.effect = effect;
        this.meaning = meaning;
        this.nextStep = nextStep;
    }

    /** The problem with a code; empty for one of a later release. */
    public static Optional<Problem> of(String code) {
        return RecordShape.enumConstant(Problem.class, code);
    }

    /** The problem's code for scripts, such as {@code storage-full}. */
    public String code() {
        return RecordShape.enumName(this);
    }

    /** What it is about. */
    public Subject subject() {
        return subject;
    }

    /** Whether it leaves the cluster healthy: clients are served and no record is at risk now. */
    public boolean isWarning() {
        return effect == Effect.WARNING;
    }

    /** {@code warning} or {@code error}. */
    public String severity() {
        return isWarning() ? "warning" : "error";
    }

    /**
     * Whether no other node may be restarted while this problem lasts. It is false for several problems whose remedy is
     * a restart.
     */
    public boolean delaysRestarts() {
        return effect.compareTo(Effect.DELAYS_RESTARTS) >= 0;
    }

    /** Whether a node with this problem transfers its leadership to a node without the problem. */
    public boolean yieldsLeadership() {
        return effect.compareTo(Effect.YIELDS_LEADERSHIP) >= 0;
    }

    /**
     * Whether a node with this problem transfers its leadership to any node that can lead, and takes over no leadership
     * itself.
     */
    public boolean refusesLeadership() {
        return effect == Effect.REFUSES_LEADERSHIP;
    }

    /** What it means, in one sentence. */
    public String meaning() {
        return meaning;
    }

    /** What an operator does about it, in one or two sentences. */
    public String nextStep() {
        return nextStep;
    }

    /** Creates an occurrence of this problem, for a message that may name any topic. */
    public Health.Reason reason(String message) {
        return new Health.Reason(code(), message, nextStep, null);
    }

    /** Creates an occurrence of this problem, for a message that names only the given topics. */
    public Health.Reason reason(String message, List<String> topics) {
        return new Health.Reason(code(), message, nextStep, List.copyOf(topics));
    }
}
