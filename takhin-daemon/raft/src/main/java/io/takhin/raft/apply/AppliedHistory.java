package io.takhin.raft.apply;

import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The history of a Raft group on this node: its newest snapshot and the entries in its Raft log.
 *
 * @param log its Raft log
 * @param peers the other members
 */
record AppliedHistory(
        AppliedState state, Snapshotter snapshotter, RaftLogReader log, List<RaftGroupMachine.Source> peers)
        implements RaftGroupMachine.History {

    @Override
    public Optional<Snapshot> snapshot() {
        return snapshotter.newest();
    }

    @Override
    public long applied() {
        return state.last().index();
    }

    @Override
    public Optional<RaftGroupMachine.Entry> entry(long index) throws IOException {
        return log.entry(index);
    }

    @Override
    public void exclusively(RaftGroupMachine.Step step) throws IOException {
        state.exclusively(step);
    }
}
