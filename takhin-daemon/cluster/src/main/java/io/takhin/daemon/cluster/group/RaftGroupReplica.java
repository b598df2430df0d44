package io.takhin.daemon.cluster.group;

import io.takhin.daemon.cluster.apply.ClusterMachine;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.snapshot.Snapshotter;

/**
 * This node's replica of a Raft group before its server runs.
 *
 * @param machine its state
 * @param snapshotter its snapshots
 * @param states applies entries to the state
 * @param <M> the type of its state
 */
public record RaftGroupReplica<M extends ClusterMachine>(
        M machine, Snapshotter snapshotter, RaftGroupStateMachine states) {}
