package io.takhin.raft.group;

import io.takhin.raft.peer.PeerLimits;
import io.takhin.raft.peer.RaftRpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis 3.3.1, each with the reason for its value. All others have Ratis's defaults. */
public final class RaftSettings {

    /** Maximum size of an entry. A larger one is replicated in parts, see {@link io.takhin.raft.apply.EntryParts}. */
    public static final int ENTRY_BYTES_MAX = 8 << 20;

    /** Maximum size of a proposer's unanswered entries; together with its queue this limits the appends in a group. */
    public static final int PENDING_BYTES_MAX = 64 << 20;

    /** Maximum size of an append: an entry has a small overhead. */
    public static final int APPEND_BYTES_MAX = ENTRY_BYTES_MAX - (64 << 10);

    /**
     * Added to the election timeout before a leader steps down: a follower's timer may have been reset this much later
     * than its last reply reached the leader.
     */
    private static final Duration STEP_DOWN_MARGIN = Duration.ofMillis(300);

    /**
     * How long a linearizable read waits at most for this replica to apply the read index. Only a starting node waits
     * this long. With Ratis's default of 10 s, that node would request a newer read index again and again, and under
     * load never reach one.
     */
    public static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    private static final long PAUSE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(365);

    private RaftSettings() {}

    /** The properties of a node's server. */
    static RaftProperties of(RaftNodeOptions options) {
        var p = new RaftProperties();
        // Ratis's default storage directory is under /tmp.
        RaftServerConfigKeys.setStorageDir(p, List.of(options.logs().toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(p, options.removedLogs().toFile());
        elections(p, options);
        log(p, options);
        appender(p);
        // Linearizable reads rely on the leader's lease, or on a round of heartbeats.
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(p, seconds(READ_TIMEOUT.toSeconds()));
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, true);
        // The lease must end before any other node can start an election, and that node may have a shorter timeout.
        double shortest = (double) RaftRpc.ELECTION_SHORTEST.toMillis()
                / options.electionMin().toMillis();
        RaftServerConfigKeys.Read.setLeaderLeaseTimeoutRatio(p, 0.9 * Math.min(1, shortest));
        RaftConfigKeys.Rpc.setType(p, new RaftRpc());
        return p;
    }

    private static void elections(RaftProperties p, RaftNodeOptions options) {
        // Ratis's default of 150 to 300 ms is shorter than a JVM pause on a busy machine.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(options.electionMin().toMillis()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(options.electionMax().toMillis()));
        // A starting node times out earlier than one that loses its leader. That is safe: nodes that have a leader
        // refuse (pre-vote), and a new cluster or one that restarts as a whole has no leader to wait for. A cluster of
        // one node has nobody to wait for either. If it has grown since, its first node only asks earlier.
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(options.beganAlone() ? 10 : 150));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(options.beganAlone() ? 20 : 400));
        // A cold JVM answers its first requests slowly, and a second election would not help.
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, seconds(5));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(p, seconds(30));
        // After a pause of this length, for instance of a virtual machine, Ratis closes the server for no good reason.
        RaftServerConfigKeys.setCloseThreshold(p, seconds(PAUSE_SECONDS_MAX));
        // A leader that hears from no majority, or was paused, steps down soon after the others may have elected the
        // next one: its clients wait until then. The default is 10 s.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, millis(options.electionMax().plus(STEP_DOWN_MARGIN).toMillis()));
        // A node that returns with a higher term must not depose a working leader.
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
    }

    private static void log(RaftProperties p, RaftNodeOptions options) {
        // A restart reads and verifies the whole log, and only whole segments are purged.
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf(options.segmentBytes()));
        // If enabled, each advance of the commit index costs an entry and an fsync. Without it, idle followers learn
        // the commit index from the next heartbeat.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // A purge only closes and deletes whole files, so it can run often.
        RaftServerConfigKeys.Log.setPurgeGap(p, 16);
        // Counted in entries: 256 entries of 1 MiB are a quarter of a gigabyte.
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, options.entriesKept());
    }

    private static void appender(RaftProperties p) {
        // Maximum size of an entry that Ratis can replicate. LocalSubmitter refuses a larger one.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
        // By default any number of small entries share a request, and take many times its size on the follower's heap.
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(p, PeerLimits.ENTRIES_MAX);
        // Saves 1 ms per round of appends (RATIS-1886).
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
        // By default Ratis waits up to 5 s before it retries a peer that was down for a while. The peer would start
        // an election before it hears from the leader.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10, 100ms,20, 300ms,100000000");
        // Composing reduces the throughput of large entries by a third (HDDS-14874).
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        // The state machine copies snapshots itself: resumable, and without holding the server's monitor.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, false);
    }

    private static TimeDuration seconds(long seconds) {
        return TimeDuration.valueOf(seconds, TimeUnit.SECONDS);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
