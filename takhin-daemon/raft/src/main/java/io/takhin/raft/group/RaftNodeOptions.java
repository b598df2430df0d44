package io.takhin.raft.group;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Settings of a node's Raft server.
 *
 * @param logs the directory of the Raft logs, with one directory for each Raft group
 * @param removedLogs where the logs of removed groups are moved to
 * @param beganAlone whether the cluster began with this node as its only voter
 * @param electionMin the election timeout. A follower waits about that long after the leader's connection has closed,
 *     and 2 to 2.5 times as long for a leader that is silent
 * @param electionMax the longest wait of a node without a leader before it tries another election
 * @param segmentBytes size of a log segment; the log is purged by whole segments
 * @param entriesKept number of entries that a follower can lag and still catch up from the log
 */
public record RaftNodeOptions(
        int nodeId,
        Path logs,
        Path removedLogs,
        boolean beganAlone,
        Duration electionMin,
        Duration electionMax,
        long segmentBytes,
        long entriesKept) {}
