package io.takhin.daemon.core;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.security.SecurityChange;
import org.jspecify.annotations.Nullable;

/**
 * The feature level is what the nodes of a cluster agree on: the commands, components and formats in the Raft logs, and
 * the rules for applying them. Releases that support a common range of levels can run together. Nothing newer than the
 * cluster's level is written until the level is raised.
 *
 * <table> <caption>Levels</caption> <tr><td>1</td><td>release 0.1</td></tr> <tr><td>2</td><td>raising the level;
 * appends of coordinators without a check of their sequence numbers; committed batches of any size; users, ACLs and
 * tokens</td></tr> <tr><td>3</td><td>a limit on the tokens of a user; a new password ends the tokens; quotas of clients</td></tr>
 * <tr><td>4</td><td>messages between nodes in frames of their own</td></tr> <tr><td>5</td><td>data groups with replicas on
 * some of the nodes</td></tr> </table>
 */
public final class FeatureLevel {

    /** The level of the first release, and of a log without a level. */
    public static final int FIRST = 1;

    /** The first level at which entries name the origin of appends. */
    public static final int APPEND_ORIGINS = 2;

    /**
     * The first level at which committed batches of any size are appended. Below it, a node refuses those that are
     * larger than segment.bytes, whose default can differ between nodes and change over time.
     */
    public static final int BATCHES_OF_ANY_SIZE = 2;

    /** The first level with users, ACLs and tokens. */
    public static final int SECURITY = 2;

    /** The first level at which a user has a limited number of tokens, and a new password ends them. */
    public static final int TOKENS_OF_USERS = 3;

    /** The first level with quotas of clients. */
    public static final int QUOTAS = 3;

    /** Nodes send messages to each other in frames of their own, no longer as client requests of Ratis. */
    public static final int TYPED_MESSAGES = 4;

    /** The first level at which data groups can have replicas on some of the nodes. */
    public static final int PLACEMENT = 5;

    /** The oldest level that this release supports. */
    public static final int OLDEST = 5;

    /** The newest level that this release supports. */
    public static final int NEWEST = 6;

    private FeatureLevel() {}

    /**
     * The level that a command requires. New commands, and new components that are not omitted, are listed here with
     * the level that introduced them.
     */
    public static int of(MetadataCommand command) {
        return switch (command) {
            // Valid at any level: the leader has checked that all nodes support the new level.
            case MetadataCommand.RaiseFeatureLevel raise -> FIRST;
            case MetadataCommand.FormatCluster format -> FIRST;
            case MetadataCommand.CreateTopic create -> FIRST;
            case MetadataCommand.DeleteTopic delete -> FIRST;
            case MetadataCommand.AddPartitions add -> FIRST;
            case MetadataCommand.AlterConfigs alter -> FIRST;
            case MetadataCommand.AlterNodeConfigs alter -> FIRST;
            case MetadataCommand.AllocateProducerIds allocate -> FIRST;
            case MetadataCommand.StartChange start -> FIRST;
            case MetadataCommand.AdvanceChange advance -> FIRST;
            case MetadataCommand.RollBackChange back -> FIRST;
            case MetadataCommand.AbandonChange abandon -> FIRST;
            case MetadataCommand.DrainNode drain -> drain.emptied() == null ? FIRST : PLACEMENT;
            case MetadataCommand.HoldLeaders hold -> FIRST;
            case MetadataCommand.Balance balance -> PLACEMENT;
            case MetadataCommand.ReplaceGroup replace -> PLACEMENT;
            case MetadataCommand.ReassignGroup reassign -> PLACEMENT;
            case MetadataCommand.PlaceGroups place -> PLACEMENT;
            case MetadataCommand.StartRegrouping start -> PLACEMENT;
            case MetadataCommand.EndRegrouping end -> PLACEMENT;
            case MetadataCommand.ChangeSecurity change -> of(change.change());
        };
    }

    private static int of(SecurityChange change) {
        return switch (change) {
            case SecurityChange.AlterQuota _ -> QUOTAS;
            case SecurityChange.AlterUser alter when alter.keepTokens() != null -> TOKENS_OF_USERS;
            case SecurityChange.AlterUser _,
                    SecurityChange.DeleteUser _,
                    SecurityChange.AlterAcls _,
                    SecurityChange.AddToken _,
                    SecurityChange.RevokeToken _,
                    SecurityChange.InstallAuthority _,
                    SecurityChange.RequireNodeTls _,
                    SecurityChange.AddJoinToken _,
                    SecurityChange.UseJoinToken _,
                    SecurityChange.SetAuthorization _ -> SECURITY;
        };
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
                            + ", but this release supports only " + FIRST + " to " + NEWEST);
        }
        return level;
    }
}
