package io.takhin.daemon.cluster.node;

import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;

/** Gives an operator the next step for a node that can't continue with its files. */
public final class NodeFiles {

    /** The file in which a node records every peer that it has met. */
    public static final String PEERS = "peers.json";

    private record Peers(boolean alone) {}

    private NodeFiles() {}

    /** The advice for the node of a local data directory: a clause that ends with one command. Reads small files. */
    public static String nextStep(Path dataDirectory) {
        return isOnlyNode(dataDirectory)
                ? "no other node is known to have this data, so keep " + dataDirectory
                        + "; put the file back, or restore a backup into another directory: takhin backup restore"
                : replacement(dataDirectory.toAbsolutePath().toString());
    }

    /** The advice for another node of this cluster, whose data directory is unknown here. */
    public static String nextStepOfPeer() {
        return replacement("DIR");
    }

    private static String replacement(String directory) {
        return "to copy what the other nodes have and keep this node's old files aside, run while it is stopped:"
                + " takhin node reset --force --data-dir " + directory;
    }

    /**
     * Deletes the peer incarnations recorded during an abandoned attempt to found a cluster. They would make the node
     * refuse the real members.
     */
    public static void forgetPeers(Path directory) throws IOException {
        var peers = new StateFile<>(directory.resolve(PEERS), Peers.class);
        if (peers.exists()) {
            peers.delete();
        }
    }

    /** Whether the readable files of a directory show no other member of its cluster. */
    public static boolean isOnlyNode(Path directory) {
        var peers = new StateFile<>(directory.resolve(PEERS), Peers.class);
        try {
            return peers.exists()
                    ? peers.readPart().orElseThrow().alone()
                    : NodeIdentity.of(directory)
                            .map(identity -> identity.initialVoters().size() == 1)
                            .orElse(true);
        } catch (IOException e) {
            return !peers.exists();
        }
    }
}
