package io.takhin.raft.file;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.RatisForms;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.loss.SuspectedLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.SegmentScan;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log of one group that no server has open:
 *
 * <pre>
 * current/raft-meta                 term, vote and a configuration, see {@link RaftMeta}
 * current/raft-end                  see {@link LogMark}
 * current/log_[first]-[last]        closed segments: header, then length, entry, checksum of each
 * current/log_inprogress_[first]    the open segment, followed by old data of the reused file
 * </pre>
 */
public final class OfflineLog {

    /**
     * Lost members may have held elections that this log has not seen. Skipping this many terms puts this log ahead of
     * their logs.
     */
    private static final int TERMS_SKIPPED = 10_000;

    private final Path current;
    private final RaftMeta meta;
    private final LogAssessment files;
    private @Nullable LogEntryProto configuration;

    private OfflineLog(Path current, RaftMeta meta, LogPosition snapshot) throws IOException {
        this.current = current;
        this.meta = meta;
        this.configuration = meta.configurationEntry().orElse(null);
        this.files = LogAssessment.read(current, meta.logId(), snapshot, this::note);
    }

    /**
     * Reads a group's log as a start would, without changing it.
     *
     * @param directory the group's directory
     * @param logId see {@link RaftMeta#logId}
     * @param snapshot the last entry of its newest snapshot, or {@link LogPosition#START}
     */
    public static OfflineLog read(Path directory, int logId, LogPosition snapshot) throws IOException {
        var current = directory.resolve("current");
        return new OfflineLog(current, RaftMeta.read(current, logId), snapshot);
    }

    /** Creates an empty log that continues a snapshot, in a new directory. */
    public static OfflineLog create(Path directory, int logId, LogPosition snapshot) throws IOException {
        var current = directory.resolve("current");
        DurableFiles.createDirectories(current);
        // Without a mark of its end, the log would count as damaged.
        RaftFiles.writeState(current, RaftMeta.of(logId), snapshot);
        return new OfflineLog(current, RaftMeta.of(logId), snapshot);
    }

    /**
     * Lets a replica follow a leader that lacks entries which the replica knew to be committed and has also lost. A
     * suspect log stays suspect until it has caught up. Durable on return.
     */
    public static void forgetCommitted(Path directory, int logId) throws IOException {
        var current = directory.resolve("current");
        var mark = LogMark.read(current, logId);
        if (!mark.equals(LogMark.NONE)) {
            new LogMark(mark.boot(), mark.synced(), LogPosition.START, mark.ledTerm()).write(current, logId);
        }
    }

    private void note(LogEntryProto entry) {
        var at = RatisForms.position(entry);
        if (entry.hasConfigurationEntry()
                && (configuration == null || at.isAheadOf(RatisForms.position(configuration)))) {
            configuration = entry;
        }
    }

    /** The node's current term. */
    public long term() {
        return meta.term();
    }

    /** The position of the last entry that continues the snapshot without a gap, or that of the snapshot. */
    public LogPosition end() {
        return files.end();
    }

    /** Why the log is suspect; empty if the node has acknowledged nothing beyond {@link #end}. */
    public Optional<SuspectedLoss> suspectedLoss() {
        return files.suspectedLoss(meta, current);
    }

    /** Passes the contents of the entries from the snapshot to {@link #end} to a reader, in order, committed or not. */
    public void forEachAfterSnapshot(BiConsumer<LogPosition, ByteBuffer> reader) throws IOException {
        var next = new AtomicLong(files.snapshot().index() + 1);
        for (var segment : files.usable()) {
            var _ = SegmentScan.of(
                    segment.file(), meta.logId(), files.snapshot().index(), RaftFiles.ENTRY_BYTES_MAX, entry -> {
                        if (next.compareAndSet(entry.getIndex(), entry.getIndex() + 1)
                                && entry.hasStateMachineLogEntry()) {
                            reader.accept(
                                    RatisForms.position(entry),
                                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
                        }
                    });
        }
    }

    /** The voters in the newest configuration. */
    public List<RaftMember> voters() {
        return configuration == null
                ? List.of()
                : members(configuration.getConfigurationEntry().getPeersList());
    }

    /** The members without a vote in the newest configuration. */
    public List<RaftMember> learners() {
        return configuration == null
                ? List.of()
                : members(configuration.getConfigurationEntry().getListenersList());
    }

    private static List<RaftMember> members(List<RaftPeerProto> peers) {
        return ProtoUtils.toRaftPeers(peers).stream().map(RatisForms::member).toList();
    }

    /**
     * Appends a configuration in a much later term, followed by entries with these commands. Durable on return. The new
     * term has no vote, and the log stops being suspect.
     */
    public void force(RaftMembers members, List<ByteBuffer> commands) throws IOException {
        var end = end();
        long newTerm = Math.max(term(), files.reached().term()) + TERMS_SKIPPED;
        var entries = new ArrayList<LogEntryProto>();
        var conf = LogEntryProto.newBuilder();
        var peers = conf.getConfigurationEntryBuilder();
        members.voters().forEach(voter -> peers.addPeers(RatisForms.peer(voter).getRaftPeerProto()));
        for (var learner : members.learners()) {
            int priority = members.standbys().contains(learner.id()) ? RatisForms.STANDBY_PRIORITY : 0;
            peers.addListeners(
                    RatisForms.peer(learner).getRaftPeerProto().toBuilder().setPriority(priority));
        }
        var all = new ArrayList<>(List.of(conf));
        for (var command : commands) {
            all.add(LogEntryProto.newBuilder()
                    .setStateMachineLogEntry(LogProtoUtils.toStateMachineLogEntryProto(
                            ClientId.randomId(),
                            1,
                            StateMachineLogEntryProto.Type.WRITE,
                            UnsafeByteOperations.unsafeWrap(command),
                            null)));
        }
        for (var entry : all) {
            entries.add(entry.setTerm(newTerm)
                    .setIndex(end.index() + 1 + entries.size())
                    .build());
        }
        RaftLogRecovery.reduce(files, current, true);
        // The term is stored first, because a log must never have entries of a later term than the stored term.
        meta.withVote(newTerm, "").write(current);
        RaftFiles.writeOpenSegment(current, meta.logId(), entries);
        RaftFiles.writeState(
                current,
                meta.withSuspectedLoss(null)
                        .withSnapshot(files.snapshot().index())
                        .withConfiguration(entries.getFirst()),
                new LogPosition(newTerm, entries.getLast().getIndex()));
    }
}
