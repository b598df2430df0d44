package io.takhin.daemon.cluster.simulation;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.apply.RaftLogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The Raft log, term and vote of a replica. Every change is durable at once. */
final class SimulatedRaftLog implements RaftLogReader {

    /** An entry has either bytes for the state machine or a configuration. */
    record Entry(
            long term, @Nullable ByteBuffer bytes, @Nullable RaftConfiguration configuration) {}

    long term;
    int votedFor = RaftMember.UNKNOWN;

    /** The committed configuration that a leader has sent with a snapshot, or the last one that was purged. */
    private RaftConfiguration base = RaftConfiguration.NONE;

    private RaftConfiguration newest = RaftConfiguration.NONE;
    private final List<Entry> entries = new ArrayList<>();
    private LogPosition beforeFirst = new LogPosition(0, -1);

    /** A log that begins with the initial voters, or an empty one without them. */
    SimulatedRaftLog(List<RaftMember> voters, long firstTerm) {
        if (!voters.isEmpty()) {
            term = firstTerm;
            append(new Entry(term, null, new RaftConfiguration(0, voters, List.of(), List.of(), Set.of())));
        }
    }

    long firstIndex() {
        return beforeFirst.index() + 1;
    }

    long lastIndex() {
        return beforeFirst.index() + entries.size();
    }

    /** The term of an entry, or of the one before the first. */
    long termAt(long index) {
        return index == beforeFirst.index() ? beforeFirst.term() : at(index).term;
    }

    LogPosition end() {
        return new LogPosition(termAt(lastIndex()), lastIndex());
    }

    /** Raft §5.4.1. */
    boolean isAheadOf(LogPosition other) {
        var end = end();
        return end.term() != other.term() ? end.term() > other.term() : end.index() > other.index();
    }

    Entry at(long index) {
        return entries.get((int) (index - firstIndex()));
    }

    List<Entry> from(long index) {
        return List.copyOf(entries.subList((int) (index - firstIndex()), entries.size()));
    }

    RaftConfiguration configuration() {
        return newest;
    }

    /** The configuration that applies after an entry. */
    RaftConfiguration configurationAt(long index) {
        for (long at = Math.min(index, lastIndex()); at >= firstIndex() && at > base.index(); at--) {
            if (at(at).configuration != null) {
                return at(at).configuration;
            }
        }
        return base;
    }

    void append(Entry entry) {
        entries.add(entry);
        if (entry.configuration != null && entry.configuration.index() > base.index()) {
            newest = entry.configuration;
        }
    }

    /** Continues with other members in a much later term, as the log of a stopped node does in a recovery. */
    void force(RaftMembers members, List<ByteBuffer> commands) {
        term += 10_000;
        votedFor = RaftMember.UNKNOWN;
        append(new Entry(
                term,
                null,
                new RaftConfiguration(
                        lastIndex() + 1, members.voters(), List.of(), members.learners(), members.standbys())));
        commands.forEach(command -> append(new Entry(term, command, null)));
    }

    void truncateFrom(long index) {
        entries.subList((int) (index - firstIndex()), entries.size()).clear();
        newest = configurationAt(lastIndex());
    }

    void purgeUpTo(long index) {
        if (index >= firstIndex()) {
            base = configurationAt(index);
            var last = new LogPosition(termAt(index), index);
            entries.subList(0, (int) (index - beforeFirst.index())).clear();
            beforeFirst = last;
        }
    }

    /** Stores the leader's committed configuration before its snapshot is copied. */
    void learn(RaftConfiguration committed) {
        if (committed.index() > base.index()) {
            base = committed;
            newest = configurationAt(lastIndex());
        }
    }

    /** Continues after a snapshot, without the entries unless they lead to it. */
    void continueAfter(LogPosition snapshot) {
        if (snapshot.index() > lastIndex()
                || (snapshot.index() >= firstIndex() && termAt(snapshot.index()) != snapshot.term())) {
            entries.clear();
            beforeFirst = snapshot;
            newest = base;
        }
    }

    @Override
    public Optional<RaftGroupMachine.Entry> entry(long index) throws IOException {
        if (index < firstIndex() || index > lastIndex()) {
            throw new IOException("the Raft log no longer has entry " + index);
        }
        var entry = at(index);
        return Optional.ofNullable(entry.bytes)
                .map(bytes -> new RaftGroupMachine.Entry(entry.term, bytes.asReadOnlyBuffer()));
    }

    @Override
    public Optional<LogPosition> last() {
        return entries.isEmpty() ? Optional.empty() : Optional.of(end());
    }
}
