package io.takhin.daemon.cluster.admission;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.cluster.node.ClusterIds;
import io.takhin.daemon.cluster.node.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file {@code removed.json} in a data directory whose node was removed or fenced. Such a node must not start before
 * the directory is reset: with its old votes it could be counted twice.
 *
 * @param clusterId the cluster it was removed from
 * @param index the log index of the configuration without it
 * @param copied whether its replicas had moved to other nodes, and a remaining voter had no offline ones
 * @param returned whether the node was already removed when it was started
 */
public record RemovedMark(int nodeId, String clusterId, long index, boolean copied, boolean returned) {

    private static final Logger LOG = LoggerFactory.getLogger(RemovedMark.class);

    /** The name of the file. */
    public static final String FILE = "removed.json";

    /** The index in the mark of a node whose cluster has yielded to an earlier one, which the mark names. */
    static final long FOUNDED_ANOTHER = -1;

    /** The index in the mark of a node that a recovery has excluded. */
    static final long RECOVERED_WITHOUT = -2;

    /** The index in the mark of a node whose id was given to a newer one. */
    static final long REPLACED = -3;

    /** The index in the mark of a directory that lacks entries which its node has acknowledged. */
    static final long OUTDATED = -4;

    /** Writes the file, and logs why the node stops and the next step. */
    void record(Path directory) throws IOException {
        write(directory);
        var refusal = refusal(directory);
        LOG.atWarn()
                .addKeyValue("reason", refusal.message())
                .addKeyValue("next", refusal.hint())
                .log("This node must not take part in its cluster");
    }

    /**
     * Lets a node that has yielded to an older cluster start again, if the operator has chosen the node's own cluster
     * with {@code node.clusterId}.
     */
    public static void overrule(Path directory, String configuredClusterId) throws IOException {
        if (file(directory).read().filter(mark -> mark.index == FOUNDED_ANOTHER).isPresent()
                && !configuredClusterId.isEmpty()
                && configuredClusterId.equals(ownClusterId(directory))) {
            file(directory).delete();
        }
    }

    private static String ownClusterId(Path directory) throws IOException {
        return NodeIdentity.of(directory).map(NodeIdentity::clusterId).orElse("");
    }

    /** Writes the file; it survives a power loss on return. */
    public void write(Path directory) throws IOException {
        file(directory).write(this);
    }

    /** Whether a directory has the file. */
    public static boolean isIn(Path directory) {
        return file(directory).exists();
    }

    /** Whether the records of a removed node may have no other copy. */
    public static boolean mayBeLastCopy(Path directory) throws IOException {
        return file(directory).read().filter(mark -> !mark.copied()).isPresent();
    }

    /**
     * Refuses a directory that has the file.
     *
     * @throws TakhinException with REFUSED, and the next step as the hint
     */
    public static void refuse(Path directory) throws IOException {
        if (isIn(directory)) {
            throw new TakhinException(file(directory).read().orElseThrow().refusal(directory));
        }
    }

    /** Refuses like {@link #refuse}, unless the node was removed on request while it was running. */
    public static void refuseIfUnexpected(Path directory) {
        try {
            if (file(directory)
                    .read()
                    .filter(mark -> mark.returned || mark.index < 0)
                    .isPresent()) {
                refuse(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AdminError refusal(Path directory) throws IOException {
        if (index == FOUNDED_ANOTHER) {
            var own = ownClusterId(directory);
            return AdminError.of(
                            ErrorCode.REFUSED,
                            directory + " belongs to cluster " + ClusterIds.describe(own)
                                    + ", which was founded in the place of the earlier cluster "
                                    + ClusterIds.describe(clusterId) + "; that cluster still exists")
                    .withHint("if the earlier cluster is no longer needed, set node.clusterId to " + own
                            + " and start this node again. Otherwise mount the node's volume, or if that is lost, run"
                            + " takhin node reset --force --data-dir "
                            + directory + ", which keeps aside what clients have written since");
        }
        if (index == OUTDATED) {
            return AdminError.of(
                            ErrorCode.REFUSED,
                            directory + " is an outdated copy of the data of node " + nodeId
                                    + ": it lacks entries that the node has acknowledged in cluster " + clusterId)
                    .withHint("start the node from its newest directory, unless it runs elsewhere. To use this machine"
                            + " again, and keep its files aside: takhin node reset --force --data-dir " + directory);
        }
        if (index == RECOVERED_WITHOUT) {
            return AdminError.of(
                            ErrorCode.REFUSED,
                            "cluster " + clusterId + " was recovered without node " + nodeId + ", and " + directory
                                    + " may have records that the cluster has lost")
                    .withHint("to use the node again, and keep its files aside: takhin node reset --force --data-dir "
                            + directory);
        }
        return AdminError.of(
                        ErrorCode.REFUSED,
                        "node " + nodeId + " was removed from cluster " + clusterId
                                + (index == REPLACED ? ", which has given its id to another node," : "")
                                + " and can't start with its old data in " + directory)
                .withHint("to use the node again" + (index == REPLACED ? " with an unused id" : "")
                        + (copied ? ": takhin node reset" : ", and keep its files aside: takhin node reset --force")
                        + " --data-dir " + directory);
    }

    private static StateFile<RemovedMark> file(Path directory) {
        return new StateFile<>(directory.resolve(FILE), RemovedMark.class);
    }
}
