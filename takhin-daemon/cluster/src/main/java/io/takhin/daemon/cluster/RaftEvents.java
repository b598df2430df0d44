package io.takhin.daemon.cluster;

import io.takhin.common.Attempts;
import io.takhin.daemon.cluster.admin.MemberTasks;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.retry.Retry;
import io.takhin.raft.RaftMember;
import io.takhin.raft.apply.RaftGroupEvents;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.group.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles events of the Raft groups. {@link #leading} and {@link #following} handle leadership changes. */
final class RaftEvents implements RaftGroupEvents {

    private static final Logger LOG = LoggerFactory.getLogger(RaftEvents.class);

    /**
     * How long a node that was removed from one Raft group waits for the confirmation that it was removed from the
     * cluster.
     */
    private static final Duration AFTER_LEAVING = Duration.ofSeconds(20);

    private final FaultHandler faults;
    private final RaftGroupIds ids;
    private final NodeTime time;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile @Nullable Parts parts;

    /** The parts of an open node that receive events. */
    record Parts(RaftGroups groups, NodeThreads threads, Peers peers, MemberTasks member, Runnable close) {}

    RaftEvents(FaultHandler faults, RaftGroupIds ids, NodeTime time) {
        this.faults = faults;
        this.ids = ids;
        this.time = time;
    }

    /** Starts to pass events to these parts. Earlier events need no handling. */
    void connect(Parts newParts) {
        parts = newParts;
    }

    /** After this call, a stopped group is no longer reported as a fault. */
    void closing() {
        closing.set(true);
    }

    @Override
    public void leading(UUID group) {
        LOG.atInfo().addKeyValue("group", ids.name(group)).log("This node became leader");
        var connected = parts;
        if (connected == null) {
            return;
        }
        if (group.equals(ids.metadata())) {
            // The metadata leader assigns the cluster id; the command changes nothing if there is one.
            connected.threads.work().execute(() -> connected.member.formatter().format(closing::get));
        } else {
            connected.groups.data(ids.number(group)).ifPresent(DataGroupMember::becameLeader);
            connected.threads.work().execute(connected.member.locations().reports()::announceLeadership);
        }
        leaderChanged(connected, group);
    }

    @Override
    public void following(UUID group) {
        LOG.atInfo().addKeyValue("group", ids.name(group)).log("This node is a follower");
        var connected = parts;
        if (connected != null) {
            connected.groups.data(ids.number(group)).ifPresent(DataGroupMember::becameFollower);
            leaderChanged(connected, group);
        }
    }

    private void leaderChanged(Parts connected, UUID group) {
        connected.groups.signals().clusterChanged();
        if (group.equals(ids.metadata()) && !closing.get()) {
            // An election shows that a majority runs, which the last poll may not have found.
            connected.threads.work().execute(connected.member.monitor()::query);
        }
    }

    @Override
    public Attempts attempts(UUID group, String task) {
        return new Retry(task + " of " + ids.name(group), time::nanoTime);
    }

    @Override
    public void snapshotted(UUID group) {
        var connected = parts;
        if (connected != null && !closing.get()) {
            connected
                    .groups
                    .of(group)
                    .ifPresent(replica -> replica.maintenance().purgeLog());
        }
    }

    @Override
    public void failed(UUID group, String what, Throwable cause) {
        if (!failed.getAndSet(true)) {
            faults.fatal(what, cause);
        }
    }

    @Override
    public void unsupported(String reason) {
        closing.set(true);
        // On its own thread: closing waits for the calling thread, which applies entries.
        Thread.ofPlatform().name("takhin-unsupported").start(started().close);
        faults.unsupported(reason + releasesOfOthers());
    }

    /** An entry need not name its release, but one of the other members has written it. */
    private String releasesOfOthers() {
        return started().member.monitor().statuses().stream()
                .map(status -> "; node " + status.nodeId() + " runs " + status.version())
                .sorted()
                .collect(Collectors.joining());
    }

    @Override
    public void excluded(UUID group) {
        LOG.atInfo()
                .addKeyValue("group", ids.name(group))
                .log("The other members no longer count this node as a member");
        var connected = parts;
        // The node does not exit for a placed data group: the stopped replica is deleted, and opened again if the
        // placement still names this node. The other Raft groups continue.
        if (connected == null
                || connected.groups.image().control().placed(ids.number(group)).isEmpty()) {
            time.after(AFTER_LEAVING).execute(() -> exitUnlessRemoved(group));
        }
    }

    @Override
    public void stopped(UUID group) {
        exitUnlessRemoved(group);
    }

    private void exitUnlessRemoved(UUID group) {
        var connected = parts;
        if (!closing.get() && (connected == null || !(connected.member.wasRemoved() || isRemoved(connected, group)))) {
            failed(
                    group,
                    "Raft group " + ids.name(group) + " stopped unexpectedly",
                    new IllegalStateException("stopped"));
        }
    }

    /**
     * Whether the node is removing its stopped replica of a data group, or has already done so. It may have opened a
     * new replica since.
     */
    private boolean isRemoved(Parts connected, UUID group) {
        int number = ids.number(group);
        var placement = connected.groups.image().control().placed(number);
        return placement.isPresent()
                && (!placement.get().has(connected.groups.metadata().nodeId())
                        || connected
                                .groups
                                .data(number)
                                .filter(RaftReplica::isStopped)
                                .isEmpty());
    }

    @Override
    public RaftGroupMachine.Source source(UUID group, RaftMember leader) {
        // A joining node does not know the members yet; the address comes with the request.
        return started().peers.source(group, leader);
    }

    @Override
    public List<RaftGroupMachine.Source> peers(UUID group) {
        var connected = started();
        return connected.groups.of(group).stream()
                .flatMap(member -> member.members().stream().filter(peer -> peer.id() != member.nodeId()))
                .map(peer -> connected.peers.source(group, peer))
                .toList();
    }

    private Parts started() {
        return Objects.requireNonNull(parts, "not started yet");
    }
}
