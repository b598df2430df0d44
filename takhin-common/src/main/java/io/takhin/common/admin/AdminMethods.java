package io.takhin.common.admin;

import static io.takhin.common.admin.AdminMethod.Kind.CHANGE;
import static io.takhin.common.admin.AdminMethod.Kind.READ;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.cluster.ClientList;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterExaminePartitions;
import io.takhin.common.admin.cluster.ClusterId;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.group.ConsumerGroupDeleteOffsets;
import io.takhin.common.admin.group.ConsumerGroupDescribe;
import io.takhin.common.admin.group.ConsumerGroupDescription;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.group.ConsumerGroupLags;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSeek;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.record.RecordWrite;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.topic.TopicAddPartitions;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDefaults;
import io.takhin.common.admin.topic.TopicDefinitions;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicDescription;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.common.admin.topic.TopicSetDefaults;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.admin.webhook.WebhookDelete;
import io.takhin.common.admin.webhook.WebhookList;
import io.takhin.common.admin.webhook.WebhookProbe;
import io.takhin.common.admin.webhook.WebhookSet;
import io.takhin.common.backup.write.Cut;
import java.util.ArrayList;
import java.util.List;

/** All methods of version 1. Only an incompatible change increases the version; adding members does not. */
public final class AdminMethods {

    /** Prefix of every path. */
    public static final String PATH_PREFIX = "/v1/";

    /**
     * Header with the caller's deadline, in ms from the arrival of the request; without it the server's default
     * applies.
     */
    public static final String TIMEOUT_HEADER = "Takhin-Timeout-Ms";

    public static final AdminMethod<TopicCreate.Request, TopicCreate.Reply> TOPIC_CREATE = new AdminMethod<>(
            "topic.create", TopicCreate.Request.class, TopicCreate.Reply.class, CHANGE, "Creates a topic.");

    public static final AdminMethod<TopicList.Request, TopicList.Reply> TOPIC_LIST = new AdminMethod<>(
            "topic.list", TopicList.Request.class, TopicList.Reply.class, READ, "Lists topics by name.");

    public static final AdminMethod<TopicDescribe.Request, TopicDescription> TOPIC_DESCRIBE = new AdminMethod<>(
            "topic.describe",
            TopicDescribe.Request.class,
            TopicDescription.class,
            READ,
            "Describes a topic, its partitions and configs.");

    public static final AdminMethod<TopicDefinitions.Request, TopicDefinitions.Reply> TOPIC_DEFINITIONS =
            new AdminMethod<>(
                    "topic.definitions",
                    TopicDefinitions.Request.class,
                    TopicDefinitions.Reply.class,
                    READ,
                    "Returns the definitions of many topics.");

    public static final AdminMethod<Cut.Request, Cut> BACKUP_CUT = new AdminMethod<>(
            "backup.cut",
            Cut.Request.class,
            Cut.class,
            READ,
            "Returns the metadata with password hashes, and consistent offsets of all partitions, for a backup.");

    public static final AdminMethod<BackupFind.Request, BackupFind.Reply> BACKUP_FIND = new AdminMethod<>(
            "backup.find",
            BackupFind.Request.class,
            BackupFind.Reply.class,
            READ,
            "Looks in the continuous backup for the records that a recovery discards.");

    public static final AdminMethod<TopicAlter.Request, TopicAlter.Reply> TOPIC_ALTER = new AdminMethod<>(
            "topic.alter",
            TopicAlter.Request.class,
            TopicAlter.Reply.class,
            CHANGE,
            "Sets and removes configs of a topic.");

    public static final AdminMethod<TopicDefaults.Request, TopicDefaults.Reply> TOPIC_DEFAULTS = new AdminMethod<>(
            "topic.defaults",
            TopicDefaults.Request.class,
            TopicDefaults.Reply.class,
            READ,
            "Returns the cluster's defaults of topic configs.");

    public static final AdminMethod<TopicSetDefaults.Request, TopicSetDefaults.Reply> TOPIC_SET_DEFAULTS =
            new AdminMethod<>(
                    "topic.set-defaults",
                    TopicSetDefaults.Request.class,
                    TopicSetDefaults.Reply.class,
                    CHANGE,
                    "Sets and removes defaults of topic configs, also for existing topics.");

    public static final AdminMethod<TopicAddPartitions.Request, TopicAddPartitions.Reply> TOPIC_ADD_PARTITIONS =
            new AdminMethod<>(
                    "topic.add-partitions",
                    TopicAddPartitions.Request.class,
                    TopicAddPartitions.Reply.class,
                    CHANGE,
                    "Adds partitions to a topic.");

    public static final AdminMethod<TopicTrim.Request, TopicTrim.Reply> TOPIC_TRIM = new AdminMethod<>(
            "topic.trim",
            TopicTrim.Request.class,
            TopicTrim.Reply.class,
            CHANGE,
            "Deletes the records before an offset.");

    public static final AdminMethod<TopicDelete.Request, TopicDelete.Reply> TOPIC_DELETE = new AdminMethod<>(
            "topic.delete",
            TopicDelete.Request.class,
            TopicDelete.Reply.class,
            CHANGE,
            "Deletes topics and their records.");

    public static final AdminMethod<RecordRead.Request, RecordRead.Reply> RECORD_READ = new AdminMethod<>(
            "record.read",
            RecordRead.Request.class,
            RecordRead.Reply.class,
            READ,
            "Returns records of a topic as text, all or those that match a filter.");

    public static final AdminMethod<RecordWrite.Request, RecordWrite.Reply> RECORD_WRITE = new AdminMethod<>(
            "record.write",
            RecordWrite.Request.class,
            RecordWrite.Reply.class,
            CHANGE,
            "Appends one record to a topic.");

    public static final AdminMethod<ConsumerGroupList.Request, ConsumerGroupList.Reply> GROUP_LIST = new AdminMethod<>(
            "group.list",
            ConsumerGroupList.Request.class,
            ConsumerGroupList.Reply.class,
            READ,
            "Lists consumer groups by name.");

    public static final AdminMethod<ConsumerGroupDescribe.Request, ConsumerGroupDescription> GROUP_DESCRIBE =
            new AdminMethod<>(
                    "group.describe",
                    ConsumerGroupDescribe.Request.class,
                    ConsumerGroupDescription.class,
                    READ,
                    "Describes a consumer group and its members.");

    public static final AdminMethod<ConsumerGroupLag.Request, ConsumerGroupLag.Reply> GROUP_LAG = new AdminMethod<>(
            "group.lag",
            ConsumerGroupLag.Request.class,
            ConsumerGroupLag.Reply.class,
            READ,
            "Returns the lag of a consumer group.");

    public static final AdminMethod<ConsumerGroupLagHistory.Request, ConsumerGroupLagHistory.Reply> GROUP_LAG_HISTORY =
            new AdminMethod<>(
                    "group.lag-history",
                    ConsumerGroupLagHistory.Request.class,
                    ConsumerGroupLagHistory.Reply.class,
                    READ,
                    "Returns the lag of a consumer group in the last hour, if the answering node coordinates it.");

    public static final AdminMethod<TransactionList.Request, TransactionList.Reply> TRANSACTION_LIST =
            new AdminMethod<>(
                    "transaction.list",
                    TransactionList.Request.class,
                    TransactionList.Reply.class,
                    READ,
                    "Lists the open transactions that the answering node coordinates.");

    public static final AdminMethod<ConsumerGroupSeek.Request, ConsumerGroupSeek.Reply> GROUP_SEEK = new AdminMethod<>(
            "group.seek",
            ConsumerGroupSeek.Request.class,
            ConsumerGroupSeek.Reply.class,
            CHANGE,
            "Sets the committed offsets of a consumer group without members.");

    public static final AdminMethod<ConsumerGroupDelete.Request, ConsumerGroupDelete.Reply> GROUP_DELETE =
            new AdminMethod<>(
                    "group.delete",
                    ConsumerGroupDelete.Request.class,
                    ConsumerGroupDelete.Reply.class,
                    CHANGE,
                    "Deletes consumer groups without members and their offsets.");

    public static final AdminMethod<ClusterId.Request, ClusterId> CLUSTER_ID = new AdminMethod<>(
            "cluster.id",
            ClusterId.Request.class,
            ClusterId.class,
            READ,
            "Returns the cluster's id without a login, so that a client can choose which of its logins to send.");

    public static final AdminMethod<ClusterInfo.Request, ClusterInfo> CLUSTER_INFO = new AdminMethod<>(
            "cluster.info",
            ClusterInfo.Request.class,
            ClusterInfo.class,
            READ,
            "Returns the cluster's id, nodes and leader.");

    public static final AdminMethod<Health.Request, Health> HEALTH = new AdminMethod<>(
            "health",
            Health.Request.class,
            Health.class,
            READ,
            "Returns the cluster's health with reasons and failure tolerance.");

    public static final AdminMethod<NodeMetrics.Request, NodeMetrics> METRICS = new AdminMethod<>(
            "metrics",
            NodeMetrics.Request.class,
            NodeMetrics.class,
            READ,
            "Returns the answering node's counters since its start, and its current state.");

    public static final AdminMethod<MetricsHistory.Request, MetricsHistory.Reply> METRICS_HISTORY = new AdminMethod<>(
            "metrics.history",
            MetricsHistory.Request.class,
            MetricsHistory.Reply.class,
            READ,
            "Returns throughput, latency and errors of the answering node in the last hour.");

    public static final AdminMethod<DebugDump.Request, DebugDump> DEBUG_DUMP = new AdminMethod<>(
            "debug.dump",
            DebugDump.Request.class,
            DebugDump.class,
            READ,
            "Returns the configuration, JVM, threads and recent log of the answering node.");

    public static final AdminMethod<NodeConfig.Request, NodeConfig.Reply> NODE_CONFIG = new AdminMethod<>(
            "node.config",
            NodeConfig.Request.class,
            NodeConfig.Reply.class,
            READ,
            "Returns the effective settings of the answering node, without secrets.");

    public static final AdminMethod<LeaderShow.Request, LeaderShow.Reply> LEADER_SHOW = new AdminMethod<>(
            "leader.show",
            LeaderShow.Request.class,
            LeaderShow.Reply.class,
            READ,
            "Lists the leader of each Raft group.");

    public static final AdminMethod<LeaderTransfer.Request, LeaderTransfer.Reply> LEADER_TRANSFER = new AdminMethod<>(
            "leader.transfer",
            LeaderTransfer.Request.class,
            LeaderTransfer.Reply.class,
            CHANGE,
            "Transfers leadership to a node and waits until it leads.");

    public static final AdminMethod<NodeList.Request, NodeList.Reply> NODE_LIST = new AdminMethod<>(
            "node.list",
            NodeList.Request.class,
            NodeList.Reply.class,
            READ,
            "Lists the nodes with role and lag, and a membership change in progress.");

    public static final AdminMethod<NodeAdd.Request, MembershipReply> NODE_ADD = new AdminMethod<>(
            "node.add",
            NodeAdd.Request.class,
            MembershipReply.class,
            CHANGE,
            "Adds a node as voter or learner once it has caught up; rolls back at the deadline.");

    public static final AdminMethod<NodeMakeVoter.Request, MembershipReply> NODE_MAKE_VOTER = new AdminMethod<>(
            "node.make-voter", NodeMakeVoter.Request.class, MembershipReply.class, CHANGE, "Makes a learner a voter.");

    public static final AdminMethod<NodeRemove.Request, MembershipReply> NODE_REMOVE = new AdminMethod<>(
            "node.remove",
            NodeRemove.Request.class,
            MembershipReply.class,
            CHANGE,
            "Removes a node after transferring its leadership.");

    public static final AdminMethod<NodeSetVoters.Request, MembershipReply> NODE_SET_VOTERS = new AdminMethod<>(
            "node.set-voters",
            NodeSetVoters.Request.class,
            MembershipReply.class,
            CHANGE,
            "Changes the set of voters in single safe steps; a new leader continues them.");

    public static final AdminMethod<NodeDrain.Request, NodeDrain.Reply> NODE_DRAIN = new AdminMethod<>(
            "node.drain",
            NodeDrain.Request.class,
            NodeDrain.Reply.class,
            CHANGE,
            "Moves leadership away from a node and keeps it away, or allows it to lead again.");

    public static final AdminMethod<ClusterVerify.Request, ClusterVerify.Reply> CLUSTER_VERIFY = new AdminMethod<>(
            "cluster.verify",
            ClusterVerify.Request.class,
            ClusterVerify.Reply.class,
            READ,
            "Compares the replicas of every Raft group at one log index.");

    public static final AdminMethod<ClusterUpgrade.Request, ClusterUpgrade.Reply> CLUSTER_UPGRADE = new AdminMethod<>(
            "cluster.upgrade",
            ClusterUpgrade.Request.class,
            ClusterUpgrade.Reply.class,
            CHANGE,
            "Raises the feature level once all nodes support it; there is no way back to the release before.");

    public static final AdminMethod<ClusterBalance.Request, ClusterBalance.Reply> CLUSTER_BALANCE = new AdminMethod<>(
            "cluster.balance",
            ClusterBalance.Request.class,
            ClusterBalance.Reply.class,
            CHANGE,
            "Starts or stops distributing the replicas of data groups over the nodes.");

    public static final AdminMethod<ClusterRecover.Request, ClusterRecover.Reply> CLUSTER_RECOVER = new AdminMethod<>(
            "cluster.recover",
            ClusterRecover.Request.class,
            ClusterRecover.Reply.class,
            CHANGE,
            "Continues a cluster whose Raft groups have permanently lost their majority.");

    public static final AdminMethod<ClusterRecoverPartition.Request, ClusterRecoverPartition.Reply>
            CLUSTER_RECOVER_PARTITION = new AdminMethod<>(
                    "cluster.recover-partition",
                    ClusterRecoverPartition.Request.class,
                    ClusterRecoverPartition.Reply.class,
                    CHANGE,
                    "Continues a partition that has no intact replica with the valid batches of all reachable ones.");

    public static final AdminMethod<ClusterExaminePartitions.Request, ClusterExaminePartitions.Reply>
            CLUSTER_EXAMINE_PARTITIONS = new AdminMethod<>(
                    "cluster.examine-partitions",
                    ClusterExaminePartitions.Request.class,
                    ClusterExaminePartitions.Reply.class,
                    READ,
                    "Verifies many partitions at once, and returns what their recovery would lose.");

    public static final AdminMethod<HealthAcknowledge.Request, HealthAcknowledge.Reply> HEALTH_ACKNOWLEDGE =
            new AdminMethod<>(
                    "health.acknowledge",
                    HealthAcknowledge.Request.class,
                    HealthAcknowledge.Reply.class,
                    CHANGE,
                    "Removes skipped log entries and repaired replicas from the health of the answering node.");

    public static final AdminMethod<SnapshotCreate.Request, SnapshotCreate.Reply> SNAPSHOT_CREATE = new AdminMethod<>(
            "snapshot.create",
            SnapshotCreate.Request.class,
            SnapshotCreate.Reply.class,
            CHANGE,
            "Makes nodes write a snapshot and purge their Raft logs up to it.");

    public static final AdminMethod<TopicRestore.Begin, TopicRestore.Reply> RESTORE_BEGIN = new AdminMethod<>(
            "restore.begin",
            TopicRestore.Begin.class,
            TopicRestore.Reply.class,
            CHANGE,
            "Creates a topic whose records are restored with their offsets.");

    public static final AdminMethod<TopicRestore.Offsets, TopicRestore.Reply> RESTORE_OFFSETS = new AdminMethod<>(
            "restore.offsets",
            TopicRestore.Offsets.class,
            TopicRestore.Reply.class,
            CHANGE,
            "Commits the offsets of a consumer group in such a topic.");

    public static final AdminMethod<TopicRestore.End, TopicRestore.Reply> RESTORE_END = new AdminMethod<>(
            "restore.end",
            TopicRestore.End.class,
            TopicRestore.Reply.class,
            CHANGE,
            "Lets such a topic accept records of producers.");

    public static final AdminMethod<ConsumerGroupLags.Request, ConsumerGroupLags.Reply> GROUP_LAGS = new AdminMethod<>(
            "group.lags",
            ConsumerGroupLags.Request.class,
            ConsumerGroupLags.Reply.class,
            READ,
            "Returns the lag of all consumer groups, by topic.");

    public static final AdminMethod<ConsumerGroupDeleteOffsets.Request, ConsumerGroupDeleteOffsets.Reply>
            GROUP_DELETE_OFFSETS = new AdminMethod<>(
                    "group.delete-offsets",
                    ConsumerGroupDeleteOffsets.Request.class,
                    ConsumerGroupDeleteOffsets.Reply.class,
                    CHANGE,
                    "Deletes a consumer group's offsets in some topics.");

    public static final AdminMethod<WebhookList.Request, WebhookList.Reply> WEBHOOK_LIST = new AdminMethod<>(
            "webhook.list",
            WebhookList.Request.class,
            WebhookList.Reply.class,
            READ,
            "Lists the webhooks without their URLs.");

    public static final AdminMethod<WebhookSet.Request, WebhookSet.Reply> WEBHOOK_SET = new AdminMethod<>(
            "webhook.set", WebhookSet.Request.class, WebhookSet.Reply.class, CHANGE, "Creates or replaces a webhook.");

    public static final AdminMethod<WebhookDelete.Request, WebhookSet.Reply> WEBHOOK_DELETE = new AdminMethod<>(
            "webhook.delete", WebhookDelete.Request.class, WebhookSet.Reply.class, CHANGE, "Deletes a webhook.");

    public static final AdminMethod<WebhookProbe.Request, WebhookProbe.Reply> WEBHOOK_TEST = new AdminMethod<>(
            "webhook.test",
            WebhookProbe.Request.class,
            WebhookProbe.Reply.class,
            CHANGE,
            "Sends a test message to a webhook.");

    public static final AdminMethod<ClientList.Request, ClientList.Reply> CLIENT_LIST = new AdminMethod<>(
            "client.list",
            ClientList.Request.class,
            ClientList.Reply.class,
            READ,
            "Lists the clients that are connected or were recently, with their topics and last errors.");

    private AdminMethods() {}

    /** All methods, in the order of the reference. */
    public static List<AdminMethod<?, ?>> all() {
        var all = new ArrayList<AdminMethod<?, ?>>(List.of(
                CLUSTER_INFO,
                CLUSTER_ID,
                HEALTH,
                HEALTH_ACKNOWLEDGE,
                WEBHOOK_LIST,
                WEBHOOK_SET,
                WEBHOOK_DELETE,
                WEBHOOK_TEST,
                METRICS,
                METRICS_HISTORY,
                DEBUG_DUMP,
                TOPIC_LIST,
                TOPIC_DESCRIBE,
                TOPIC_DEFINITIONS,
                TOPIC_CREATE,
                TOPIC_ALTER,
                TOPIC_ADD_PARTITIONS,
                TOPIC_TRIM,
                TOPIC_DELETE,
                TOPIC_DEFAULTS,
                TOPIC_SET_DEFAULTS,
                RECORD_READ,
                RECORD_WRITE,
                GROUP_LIST,
                GROUP_DESCRIBE,
                GROUP_LAG,
                GROUP_LAGS,
                GROUP_LAG_HISTORY,
                GROUP_SEEK,
                GROUP_DELETE,
                GROUP_DELETE_OFFSETS,
                CLIENT_LIST,
                TRANSACTION_LIST,
                LEADER_SHOW,
                LEADER_TRANSFER,
                NODE_LIST,
                NODE_CONFIG,
                NODE_ADD,
                NODE_MAKE_VOTER,
                NODE_REMOVE,
                NODE_SET_VOTERS,
                NODE_DRAIN,
                CLUSTER_VERIFY,
                CLUSTER_UPGRADE,
                CLUSTER_BALANCE,
                CLUSTER_RECOVER,
                CLUSTER_RECOVER_PARTITION,
                CLUSTER_EXAMINE_PARTITIONS,
                SNAPSHOT_CREATE,
                BACKUP_CUT,
                BACKUP_FIND,
                RESTORE_BEGIN,
                RESTORE_OFFSETS,
                RESTORE_END));
        all.addAll(SchemaMethods.all());
        all.addAll(MirrorMethods.all());
        all.addAll(SecurityMethods.all());
        return List.copyOf(all);
    }
}
