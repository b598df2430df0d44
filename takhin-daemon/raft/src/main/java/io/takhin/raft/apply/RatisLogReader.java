package io.takhin.raft.apply;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogGuard;

/** Reads the log of a Raft group on a Ratis server. */
record RatisLogReader(RaftServer server, RaftGroupId group) implements RaftLogReader {

    @Override
    public Optional<RaftGroupMachine.Entry> entry(long index) throws IOException {
        var entry = log().get(index);
        if (entry == null) {
            throw new IOException("the Raft log no longer has entry " + index);
        }
        return entry.hasStateMachineLogEntry()
                ? Optional.of(new RaftGroupMachine.Entry(
                        entry.getTerm(),
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()))
                : Optional.empty();
    }

    @Override
    public Optional<LogPosition> last() throws IOException {
        return Optional.ofNullable(log().getLastEntryTermIndex())
                .map(last -> new LogPosition(last.getTerm(), last.getIndex()));
    }

    @Override
    public void requireConsistent(Snapshot snapshot, List<EntryChecksum> applied) throws IOException {
        var division = server.getDivision(group);
        long term = division.getInfo().getCurrentTerm();
        if (snapshot.at().term() > term) {
            // After installing such a snapshot, the next start would treat the file with the stored term and vote as
            // outdated.
            throw new IOException("the snapshot is of a later term than this replica knows");
        }
        var guard = LogGuard.of(division);
        guard.compare(snapshot.termStarts(), applied);
        guard.requireConsistent(term, () -> snapshot.termStarts().stream().map(EntryChecksum::at));
    }

    private RaftLog log() throws IOException {
        return server.getDivision(group).getRaftLog();
    }
}
