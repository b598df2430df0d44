package io.takhin.raft.file;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentFile;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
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
     * Lost members may have held elections that this log has not seen, and clients ignore a leader with a lower term
     * than they know.
     */
    private static final int TERMS_SKIPPED = 10_000;

    private static final int CHECKSUM_BYTES = 4;

    private final Path current;
    private final List<LogSegmentPath> segments;
    private long term;
    private @Nullable LogEntryProto configuration;
    private LogPosition last = LogPosition.START;
    private LogPosition lastCommand = LogPosition.START;
    private long lastSegmentBytes;

    private OfflineLog(Path current, List<LogSegmentPath> segments) {
        this.current = current;
        this.segments = segments;
    }

    /**
     * Reads a group's complete log.
     *
     * @param directory the group's directory
     * @throws IOException if it is incomplete or damaged
     */
    public static OfflineLog read(Path directory) throws IOException {
        var current = directory.resolve("current");
        var log = new OfflineLog(current, RaftFiles.segments(current));
        var meta = RaftMeta.read(current);
        log.term = meta.term();
        log.configuration = meta.configurationEntry().orElse(null);
        for (var segment : log.segments) {
            log.readSegment(segment);
        }
        return log;
    }

    /** Creates an empty log in a new directory. */
    public static OfflineLog create(Path directory) throws IOException {
        var current = directory.resolve("current");
        DurableFiles.createDirectories(current);
        return new OfflineLog(current, List.of());
    }

    private void readSegment(LogSegmentPath segment) throws IOException {
        lastSegmentBytes = SegmentedRaftLogFormat.getHeaderLength();
        SegmentFile.read(segment.getPath().toFile(), RaftFiles.ENTRY_BYTES_MAX, entry -> {
            int size = entry.getSerializedSize();
            lastSegmentBytes += CodedOutputStream.computeUInt32SizeNoTag(size) + size + CHECKSUM_BYTES;
            last = new LogPosition(entry.getTerm(), entry.getIndex());
            if (entry.hasConfigurationEntry()) {
                configuration = entry;
            } else if (entry.hasStateMachineLogEntry()) {
                lastCommand = last;
            }
        });
    }

    /** The node's current term. */
    public long term() {
        return term;
    }

    /** The position of the last entry, or of the newest snapshot if that is later. */
    public LogPosition end(Optional<LogPosition> snapshot) {
        return snapshot.filter(at -> at.index() > last.index()).orElse(last);
    }

    /**
     * The position of the last entry for the state machine, unlike those that an election appends. It is that of the
     * newest snapshot if the log does not show it.
     */
    public LogPosition lastCommand(Optional<LogPosition> snapshot) {
        return snapshot.filter(at -> at.index() > last.index() || lastCommand.equals(LogPosition.START))
                .orElse(lastCommand);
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
     * Appends a configuration with one voter in a much later term, followed by entries with these contents. On disk on
     * return. The new term has no vote.
     */
    public void force(RaftMember voter, Optional<LogPosition> snapshot, List<ByteBuffer> commands) throws IOException {
        var end = end(snapshot);
        long newTerm = Math.max(term, end.term()) + TERMS_SKIPPED;
        var entries = new ArrayList<LogEntryProto>();
        var conf = LogEntryProto.newBuilder();
        conf.getConfigurationEntryBuilder().addPeers(RatisForms.peer(voter).getRaftPeerProto());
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
        closeLast();
        RaftFiles.writeOpenSegment(current, entries);
        RaftFiles.writeState(
                current,
                RaftMeta.EMPTY.withConfiguration(entries.getFirst()),
                new LogPosition(newTerm, entries.getLast().getIndex()));
    }

    /** Closes the open segment: truncates it after its last entry and renames it. */
    private void closeLast() throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        var open = segments.getLast();
        var name = String.valueOf(open.getPath().getFileName());
        if (!name.startsWith(RaftFiles.OPEN)) {
            return;
        }
        try (var file = FileChannel.open(open.getPath(), StandardOpenOption.WRITE)) {
            file.truncate(lastSegmentBytes);
            file.force(true);
        }
        long first = Long.parseLong(name.substring(RaftFiles.OPEN.length()));
        if (last.index() < first) {
            DurableFiles.delete(open.getPath());
        } else {
            Files.move(open.getPath(), current.resolve("log_" + first + "-" + last.index()));
            DurableFiles.syncDirectory(current);
        }
    }
}
