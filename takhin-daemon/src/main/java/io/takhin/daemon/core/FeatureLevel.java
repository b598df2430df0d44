package io.takhin.daemon.core;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.security.Acl;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.Regrouping;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.security.SecurityChange;
import org.jspecify.annotations.Nullable;

/**
 * The feature level is what the nodes of a cluster agree on: the commands, components and formats in the Raft logs, and
 * the rules for applying them. Releases that support a common range of levels can run together. Nothing newer than the
 * cluster's level is written until the level is raised.
 *
 * <p>Level 5 is the oldest that is supported. Level 6 adds everything that is new in the first release; each such
 * feature has a constant here. The log of a supported cluster may begin with entries from before it was raised to level
 * 5. They are decided by the rules of level 5.
 */
public final class FeatureLevel {

    /** The level of a Raft group whose log has not set one yet: it is still being formatted. */
    public static final int UNSET = 1;

    /** The oldest level that this release supports. */
    public static final int OLDEST = 5;

    /** The newest level that this release supports. */
    public static final int NEWEST = 6;

    /** The first level at which snapshots have producers in packed form, and a leader can evict idle ones. */
    public static final int PRODUCER_EVICTION = 6;

    /** The first level at which an entry that is too large for the Raft log is replicated in parts. */
    public static final int ENTRIES_IN_PARTS = 6;

    /**
     * The first level with room for more ACLs and configs, and at which no topic can take the name of a coordinator's,
     * and those can't get more partitions.
     */
    public static final int WIDER_LIMITS = 6;

    /**
     * The first level at which the recovery of a data group marks its open transactions as in doubt, and notes that
     * coordinators may have lost epochs.
     */
    public static final int TRANSACTIONS_IN_DOUBT = 6;

    /** The first level at which a damaged replica serves its valid records to one that is being salvaged. */
    public static final int SALVAGE = 6;

    /**
     * The first level at which data groups follow their topics: they are chosen for new partitions, split for requests
     * and skew, merged and retired.
     */
    public static final int ELASTIC_GROUPS = 6;

    /**
     * The first level whose nodes relay the connections of others. A node need only support it, since nothing is
     * stored.
     */
    public static final int RELAYS = 6;

    /** The first level at which a recovery that has lost its survivor can continue with the records of another one. */
    public static final int REPEATED_RECOVERY = 6;

    /** The first level at which surplus nodes of a large rack become standbys, without a vote in the metadata group. */
    public static final int METADATA_STANDBYS = 6;

    /** The first level at which all coordinators serve Streams groups. */
    public static final int STREAMS_GROUPS = 6;

    /** The first level with mirrors, and with appends at given offsets. */
    public static final int MIRRORS = 6;

    /** The first level at which ACLs can name groups, and the names of the identity provider's users are reserved. */
    public static final int IDENTITY_PROVIDER = 6;

    /** The first level at which all nodes serve share groups, and groups can have configs of every type of group. */
    public static final int SHARE_GROUPS = 6;

    /** The first level at which a topic can be protected against deletion. */
    public static final int PROTECTED_TOPICS = 6;

    /** The first level at which the snapshots of data groups have most partitions in packed form. */
    public static final int PACKED_PARTITIONS = 6;

    private FeatureLevel() {}

    /**
     * The level that a command requires. New commands, and new components that are not omitted, are listed here with
     * the level that introduced them.
     */
    public static int of(MetadataCommand command) {
        return switch (command) {
            // Valid at any level: the leader has checked that all nodes support the new level.
            case MetadataCommand.RaiseFeatureLevel raise -> UNSET;
            case MetadataCommand.FormatCluster format -> UNSET;
            case MetadataCommand.CreateTopic create
            when create.configs().containsKey(TopicState.PROTECTION) -> PROTECTED_TOPICS;
            case MetadataCommand.CreateTopic create ->
                create.mirror() != null ? MIRRORS : create.groups() == null ? UNSET : ELASTIC_GROUPS;
            case MetadataCommand.ChangeMirror _ -> MIRRORS;
            case MetadataCommand.DeleteTopic delete -> UNSET;
            case MetadataCommand.AddPartitions add -> add.groups() == null ? UNSET : ELASTIC_GROUPS;
            case MetadataCommand.AlterConfigs alter ->
                alter.set().containsKey(TopicState.PROTECTION) ? PROTECTED_TOPICS : UNSET;
            case MetadataCommand.AlterNodeConfigs alter -> UNSET;
            case MetadataCommand.AllocateProducerIds allocate -> UNSET;
            case MetadataCommand.StartChange start -> UNSET;
            case MetadataCommand.AdvanceChange advance -> UNSET;
            case MetadataCommand.RollBackChange back -> UNSET;
            case MetadataCommand.AbandonChange abandon -> UNSET;
            case MetadataCommand.DrainNode drain -> drain.emptied() == null ? UNSET : OLDEST;
            case MetadataCommand.HoldLeaders hold -> UNSET;
            case MetadataCommand.Balance balance -> OLDEST;
            case MetadataCommand.ReplaceGroup replace ->
                replace.transactionsRecoveredMs() == null ? OLDEST : TRANSACTIONS_IN_DOUBT;
            case MetadataCommand.ReassignGroup reassign -> OLDEST;
            case MetadataCommand.PlaceGroups place ->
                place.placements().stream().allMatch(group -> group.handover() == null) ? OLDEST : ELASTIC_GROUPS;
            case MetadataCommand.RequestMoves _,
                    MetadataCommand.SetReplicationFactor _,
                    MetadataCommand.StartRequestedMove _,
                    MetadataCommand.MergeGroups _,
                    MetadataCommand.RetireGroup _ -> ELASTIC_GROUPS;
            case MetadataCommand.StartRegrouping start ->
                start.regrouping().partitions().size() > Regrouping.PART_MAX ? PACKED_PARTITIONS : OLDEST;
            case MetadataCommand.EndRegrouping end -> OLDEST;
            case MetadataCommand.ChangeSecurity change -> of(change.change());
        };
    }

    private static int of(SecurityChange change) {
        return switch (change) {
            case SecurityChange.AlterAcls alter ->
                alter.add().stream().anyMatch(acl -> acl.principal().startsWith(Acl.GROUP))
                        ? IDENTITY_PROVIDER
                        : OLDEST;
            case SecurityChange.AlterQuota _,
                    SecurityChange.AlterUser _,
                    SecurityChange.DeleteUser _,
                    SecurityChange.AddToken _,
                    SecurityChange.RevokeToken _,
                    SecurityChange.InstallCa _,
                    SecurityChange.RequireNodeTls _,
                    SecurityChange.AddJoinToken _,
                    SecurityChange.UseJoinToken _,
                    SecurityChange.SetAuthorization _ -> OLDEST;
        };
    }

    /** Whether a command is valid in a log at this level. */
    public static boolean allows(int level, MetadataCommand command) {
        return of(command) <= (level == UNSET ? UNSET : Math.max(level, OLDEST));
    }

    /**
     * Refuses a data directory that an unsupported, older release has left behind.
     *
     * @param level the highest level in the directory's metadata
     * @param hasTopics whether that has topics; without a level and topics, the cluster is still being formatted
     * @throws TakhinException with CONFLICT, and the steps to upgrade the directory
     */
    public static void requireOldest(int level, boolean hasTopics) {
        if (level < OLDEST && (level != UNSET || hasTopics)) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            "the data directory is at feature level " + level + ", but this release supports only "
                                    + OLDEST + " to " + NEWEST)
                    .withHint(
                            "start all nodes with a build of commit 973b88e9, run takhin cluster upgrade, then install"
                                    + " this release");
        }
    }

    /**
     * Returns a level that this release supports.
     *
     * @param release a release that supports it, null if unknown
     * @throws UnsupportedLevelException if this release does not
     */
    public static int supported(int level, @Nullable String release) {
        if (level > NEWEST) {
            throw new UnsupportedLevelException(
                    "the cluster is at feature level " + level + (release == null ? "" : " of release " + release)
                            + ", but this release supports only " + OLDEST + " to " + NEWEST);
        }
        return level;
    }
}
