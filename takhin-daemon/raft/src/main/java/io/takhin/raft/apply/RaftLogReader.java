package io.takhin.raft.apply;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Reads the Raft log of this node's replica of one Raft group, including entries that are not committed. Thread-safe.
 */
public interface RaftLogReader {

    /**
     * The entry at an index; empty if it is one of Raft's own, such as a configuration. May block on the disk.
     *
     * @throws IOException if the log no longer has it
     */
    Optional<RaftGroupMachine.Entry> entry(long index) throws IOException;

    /** The position of the last entry; empty if the log has none. */
    Optional<LogPosition> last() throws IOException;

    /**
     * Checks that a leader's snapshot continues the entries that this replica knows to be committed.
     *
     * @param applied this replica's {@link Snapshot#termStarts}
     * @throws IOException if it does not, which only a disk that loses entries can cause
     */
    default void requireConsistent(Snapshot snapshot, List<EntryChecksum> applied) throws IOException {}
}
