package io.takhin.raft.file;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.FileUtils;

/**
 * Creates a Raft group's directory at the node's first start. On a node that was added later the log is empty, and the
 * leader sends everything.
 *
 * <p>On each initial voter the log has one entry, with term 1 and index 0, that holds the initial configuration. It is
 * the same on all of them and therefore counts as committed, like the initial entries of etcd.
 *
 * <p>Without this entry, a group can get stuck if its first leader is deposed before any follower has the leader's
 * first entry. A follower of Ratis 3.3.1 that receives a request without a previous entry treats its own entry at index
 * 0 as committed ({@code ServerImplUtils.effectiveCommitIndex}), and refuses the new leader's entry forever.
 */
public final class RaftGroupSeed {

    /** The term of the initial entry. Not 0: Ratis treats term 0 at index 0 as no entry. */
    public static final long TERM = 1;

    private static final String CURRENT = "current";

    private RaftGroupSeed() {}

    /**
     * Creates a group's log in the server's directory, unless it exists. The operation is atomic and survives a power
     * loss on return.
     *
     * @param groups the server's directory
     * @param partial a directory for incomplete logs, on the same file system
     * @param logId see {@link RaftMeta#logId}
     * @param peers the group's initial voters, in the same order on each; empty on a node that was added later
     */
    public static void create(Path groups, Path partial, UUID id, int logId, List<RaftMember> peers)
            throws IOException {
        var directory = groups.resolve(id.toString());
        if (Files.exists(directory)) {
            return;
        }
        FileUtils.deleteFully(partial);
        var current = partial.resolve(CURRENT);
        DurableFiles.createDirectories(current);
        var meta = RaftMeta.of(logId);
        if (peers.isEmpty()) {
            RaftFiles.writeState(current, meta, LogPosition.START);
        } else {
            var entry = LogEntryProto.newBuilder().setTerm(TERM).setIndex(0);
            peers.forEach(peer -> entry.getConfigurationEntryBuilder()
                    .addPeers(RatisForms.peer(peer).getRaftPeerProto()));
            var first = entry.build();
            RaftFiles.writeOpenSegment(current, meta.logId(), List.of(first));

            RaftFiles.writeState(current, meta.withConfiguration(first), new LogPosition(TERM, 0));
        }
        Files.move(partial, directory);
        DurableFiles.syncDirectory(groups);
    }
}
