package io.takhin.daemon.cluster.admission;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The known incarnation of each member and initial voter, stored in {@code peers.json}. A node that returns with a
 * known id but another incarnation has lost data that it acknowledged, and must not vote. Thread-safe.
 */
public final class KnownIncarnations {

    private static final Logger LOG = LoggerFactory.getLogger(KnownIncarnations.class);
    private static final String FILE = NodeFiles.PEERS;

    /** The advice for initial voters that disagree. */
    static final String START_OVER = "if the cluster has never run, start all initial voters with the same"
            + " raft.initialVoters and empty data directories; otherwise add this node with takhin add-voter";

    private final Path directory;
    private final String votersKey;
    private final List<String> initialVoters;
    private @Nullable Content content;

    /**
     * The content of the file, by node id as text.
     *
     * @param joined when other nodes were added, as {@link PeerIdentity#joinedIndex}
     * @param alone whether all other nodes have left the cluster; see {@link NodeFiles#isOnlyNode}
     */
    record Content(Map<String, String> incarnations, Map<String, Long> joined, boolean alone) {

        private static final Content EMPTY = new Content(Map.of(), Map.of(), false);

        Content {
            incarnations = Map.copyOf(incarnations);
            joined = Map.copyOf(joined);
        }

        Content with(int nodeId, String incarnation, long joinedIndex) {
            var id = String.valueOf(nodeId);
            var newIncarnations = new TreeMap<>(incarnations);
            newIncarnations.put(id, incarnation);
            var newJoined = new TreeMap<>(joined);
            newJoined.put(id, joinedIndex);
            return new Content(newIncarnations, newJoined, alone);
        }
    }

    /** The incarnations known to a node, whose directory may not exist yet. */
    public KnownIncarnations(Path directory, List<String> initialVoters) {
        this.directory = directory;
        this.votersKey = keyOf(initialVoters);
        this.initialVoters = List.copyOf(initialVoters);
    }

    /**
     * Identifies a list of initial voters, each {@code ID@HOST:PORT}: nodes with different lists form different
     * clusters.
     */
    static String keyOf(List<String> initialVoters) {
        return UUID.nameUUIDFromBytes(
                        String.join(",", new TreeSet<>(initialVoters)).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /**
     * Admits an incarnation of an initial voter if it is the node's first one. The decision survives a power loss on
     * return.
     */
    public synchronized PeerAdmission admit(ReplicaQuery.Admit query) throws IOException {
        if (!query.votersKey().equals(votersKey)) {
            return PeerAdmission.refused(
                    "the node that received the admission request of node " + query.nodeId()
                            + " has other initial voters, or was added to its cluster later",
                    START_OVER);
        }
        var known = read();
        var before = known.incarnations.get(String.valueOf(query.nodeId()));
        if (before == null) {
            write(known.with(query.nodeId(), query.incarnation(), 0));
        } else if (!before.equals(query.incarnation())) {
            LOG.atDebug().addKeyValue("node", query.nodeId()).log("A node returned without its data");
            return PeerAdmission.refused("node " + query.nodeId()
                    + " was a member of this cluster before and has lost its data, or its id is used twice");
        }
        return PeerAdmission.GRANTED;
    }

    /**
     * Whether a peer has the recorded incarnation of its node id, or was added to the cluster after that incarnation. A
     * new incarnation is recorded.
     */
    synchronized boolean recognise(PeerIdentity peer) {
        try {
            var known = read();
            var id = String.valueOf(peer.nodeId());
            var before = known.incarnations.get(id);
            if (peer.incarnation().equals(before)) {
                return true;
            }
            if (before != null && peer.joinedIndex() <= known.joined.getOrDefault(id, 0L)) {
                return false;
            }
            write(known.with(peer.nodeId(), peer.incarnation(), peer.joinedIndex()));
            return true;
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("The known incarnations can't be read or written");
            return false;
        }
    }

    /** Whether the cluster has added a newer node with this peer's id. */
    synchronized boolean isReplaced(PeerIdentity peer) {
        try {
            return peer.joinedIndex() < read().joined.getOrDefault(String.valueOf(peer.nodeId()), 0L);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("The known incarnations can't be read");
            return false;
        }
    }

    /** Forgets nodes that have left the cluster, except for initial voters, which {@link #admit} must keep refusing. */
    synchronized void forget(IntPredicate hasLeft) {
        try {
            var known = read();
            var kept = new TreeMap<>(known.incarnations);
            if (kept.keySet()
                    .removeIf(id -> hasLeft.test(Integer.parseInt(id))
                            && initialVoters.stream().noneMatch(voter -> voter.startsWith(id + "@")))) {
                var joined = new TreeMap<>(known.joined);
                joined.keySet().retainAll(kept.keySet());
                write(new Content(kept, joined, known.alone));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("Could not forget former members");
        }
    }

    /**
     * Records whether this node is the only member, provided that it has ever met another node. Only advice to the
     * operator depends on the flag.
     */
    synchronized void alone(boolean alone) {
        try {
            var known = read();
            if (known.alone != alone && !known.incarnations.isEmpty()) {
                write(new Content(known.incarnations, known.joined, alone));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("Could not record whether this node is the only member");
        }
    }

    private Content read() throws IOException {
        if (content == null) {
            content = file(directory).read().orElse(Content.EMPTY);
        }
        return content;
    }

    private void write(Content newContent) throws IOException {
        DurableFiles.createDirectories(directory);
        file(directory).write(newContent);
        content = newContent;
    }

    private static StateFile<Content> file(Path directory) {
        return new StateFile<>(directory.resolve(FILE), Content.class);
    }
}
