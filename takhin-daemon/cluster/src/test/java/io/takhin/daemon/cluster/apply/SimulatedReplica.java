package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** One group on one node while its process runs: what {@link RaftGroupStateMachine} does, without Ratis. */
final class SimulatedReplica implements RaftGroupMachine.History {

    private static final AppliedState.Limits LIMITS = new AppliedState.Limits(2_000_000_000L, 20_000);

    private final SimulatedNode node;
    private final String name;
    private final SimulatedRaft raft;
    private final ClusterMachine machine;
    private final Snapshotter snapshotter;
    private final AppliedState state;

    /** The next entry that Ratis would hand on. */
    private long next;
    /** The last entry of a copied snapshot that Ratis has not installed, -1 for none. */
    private long copied = -1;
    /** Whether something is done under the state's lock. */
    private boolean locked;

    private boolean installing;
    private boolean recovering;

    SimulatedReplica(
            SimulatedNode node, String name, SimulatedRaft raft, ClusterMachine machine, Snapshotter snapshotter) {
        this.node = node;
        this.name = name;
        this.raft = raft;
        this.machine = machine;
        this.snapshotter = snapshotter;
        this.state = new AppliedState(machine, snapshotter, LIMITS, node.cluster()::nanoTime);
    }

    String name() {
        return name;
    }

    SimulatedRaft raft() {
        return raft;
    }

    ClusterMachine machine() {
        return machine;
    }

    Snapshotter snapshotter() {
        return snapshotter;
    }

    int node() {
        return node.id();
    }

    Replicas replicas() {
        return node.replicas();
    }

    boolean isFree() {
        return !locked;
    }

    /** Takes part from the newest snapshot on. */
    void start() {
        state.restart();
        long last = state.last().index();
        raft.installSnapshot(node.id(), last);
        next = last + 1;
        if (last >= 0) {
            check(last);
        }
    }

    /** Whether all committed entries are applied. */
    boolean isCurrent() {
        return next == raft.committed() && copied < 0;
    }

    private interface Step {
        void run() throws IOException;
    }

    private void locked(Step step) throws IOException {
        locked = true;
        try {
            step.run();
        } finally {
            locked = false;
        }
    }

    /** Takes entries from the leader; none while a copy of its snapshot is not installed. */
    void receive() {
        if (!installing && copied < 0) {
            raft.replicate(node.id(), !node.disk().isFull());
        }
    }

    /** Applies the next entry, if one is committed and here. */
    void apply() throws IOException {
        if (next > raft.applicable(node.id())) {
            return;
        }
        var entry = raft.entry(node.id(), next);
        long index = next++;
        var at = new LogPosition(entry.term(), index);
        locked(() -> {
            if (entry.bytes() == null) {
                state.passed(at);
                return;
            }
            var reply = state.apply(at, node.asSeen(entry.bytes()));
            if (reply.isPresent()) {
                check(index);
                replied(index, reply.get());
            }
        });
    }

    private void replied(long index, byte[] reply) {
        // A replica whose log is offline says that it can't tell.
        if (node.replicas().noneOffline()) {
            node.cluster().history().reply(name, index, reply);
        }
        raft.replied(node.id(), index, reply);
    }

    private void check(long index) {
        switch (machine) {
            case MetadataGroup metadata ->
                node.cluster().history().image(name, index, metadata.newest().image());
            case DataGroup data -> {
                var image = data.image();
                node.cluster().history().image(name, index, image);
                image.partitions()
                        .filter(id -> !node.replicas().isOffline(id)
                                && !image.partition(id).released())
                        .filter(id -> node.replicas().owns(image, id))
                        .forEach(id -> checkEnd(id, image.partition(id).endOffset(), index));
            }
            default -> throw new AssertionError(machine);
        }
    }

    private void checkEnd(PartitionId id, long expected, long index) {
        long end = node.replicas().log(id).endOffset();
        CommittedHistory.check(
                end == expected,
                "partition " + id + " ends at " + end + " on node " + node.id() + " after entry " + index + ", not at "
                        + expected);
    }

    /** Copies the leader's snapshot if its log no longer has what this node needs, or installs one that was copied. */
    void install() throws IOException {
        if (copied >= 0) {
            if (node.cluster().random().nextInt(4) > 0) {
                // Ratis installs it with the leader's next notification, and applies entries meanwhile.
                return;
            }
            state.restart();
            next = snapshotter.newest().orElseThrow().at().index() + 1;
            raft.installSnapshot(node.id(), copied);
            copied = -1;
        } else if (!installing && (raft.lagsTooFar(node.id()) || isNotifiedNeedlessly())) {
            var leader = node.cluster().source(node.id(), raft.leader(), name);
            installing = true;
            try {
                copied = state.install(
                                query -> {
                                    var answer = leader.query(query);
                                    // All requests but the first are sent under the lock.
                                    locked = true;
                                    return answer;
                                },
                                _ -> {})
                        .index();
                check(copied);
            } finally {
                locked = false;
                installing = false;
            }
        }
    }

    /** A new leader may notify a node to copy although its log has what follows. */
    private boolean isNotifiedNeedlessly() {
        return raft.leader() != SimulatedRaft.NONE
                && raft.leader() != node.id()
                && node.cluster().random().nextInt(300) == 0;
    }

    /** Tries to bring back what is offline; it would wait for whoever holds the lock. */
    void recover() {
        if (!recovering && !locked) {
            recovering = true;
            machine.recover(this);
            recovering = false;
        }
    }

    /** Starts a snapshot, as the periodic task does. */
    void writeSnapshot() {
        if (!locked) {
            state.snapshot();
        }
    }

    /** As at the end of a process. */
    void snapshotNow() throws IOException {
        locked(state::snapshotNow);
    }

    /** The last entry that the Raft log may let go. */
    void purge() {
        long index = node.cluster().bug() == PlantedBug.RAFT_LOG_PURGED_TOO_FAR
                ? state.last().index()
                : snapshotter.releasableIndex();
        // Ratis refuses a snapshot that is newer than what it handed on, as one is that was copied.
        if (index < next) {
            raft.purge(node.id(), index);
        }
    }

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
        node.meanwhile();
        var entry = raft.entry(node.id(), index);
        return Optional.ofNullable(entry.bytes())
                .map(bytes -> new RaftGroupMachine.Entry(
                        entry.term(), node.asSeen(bytes).duplicate()));
    }

    @Override
    public List<RaftGroupMachine.Source> peers() {
        return node.cluster().peers(node.id(), name);
    }

    @Override
    public void exclusively(RaftGroupMachine.Step step) throws IOException {
        locked(() -> state.exclusively(step));
    }

    @Override
    public String toString() {
        return name + " next " + next + " of " + raft.committed() + (copied < 0 ? "" : " copied " + copied)
                + (machine.isWhole() ? "" : " not whole") + (raft.leader() == node.id() ? " leads" : "");
    }

    /** Answers a peer. */
    byte[] answer(byte[] query) throws IOException {
        return machine.answer(ByteBuffer.wrap(query));
    }
}
