package io.takhin.daemon.cluster.membership;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerNotReadyException;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains admission for an initial voter whose data directory is new. The node can't know whether the cluster is new as
 * well, or whether it was a member before and has lost its disk, in which case it must not vote. So it sends its
 * incarnation to the other initial voters. Each of them durably records the first incarnation that it sees of a node,
 * and refuses any other. A majority has to admit the node, so a second incarnation always meets a voter that knows the
 * first.
 *
 * <p>A voter serves these requests at its Raft address from its start on, before its Raft groups run.
 */
public final class FirstVoterAdmission implements PeerMessageHandler {

    /** The result. */
    public enum Verdict {
        /** The node may vote; this is recorded in its directory. */
        GRANTED,
        /** The node was a member before and has lost its data. */
        REFUSED,
        /** The node is shutting down. */
        CLOSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(FirstVoterAdmission.class);
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_MS = 100;

    private final NodeIdentity identity;
    private final RaftOptions options;
    private final Map<Integer, String> others;
    private final Map<Integer, PeerAdmission> answers = new ConcurrentHashMap<>();
    private final Map<Integer, String> failures = new ConcurrentHashMap<>();
    private final KnownIncarnations incarnations;
    private volatile String clusterId;

    /** The number of data groups that the initial voter with the lowest id has chosen; 0 until it is known. */
    private volatile int dataGroups;

    private final CountDownLatch ended = new CountDownLatch(1);

    /** Guarded by {@code this}. */
    private int changes;

    private FirstVoterAdmission(NodeIdentity identity, RaftOptions options) {
        this.identity = identity;
        this.options = options;
        this.clusterId = identity.clusterId();
        this.others = new TreeMap<>(options.initialVoters());
        this.others.remove(identity.nodeId());
        this.dataGroups = others.keySet().stream().allMatch(id -> id > identity.nodeId()) ? identity.dataGroups() : 0;
        this.incarnations = new KnownIncarnations(options.directory(), identity.initialVoters());
    }

    /**
     * Repeats the request until there is a result or {@code closed} completes. {@code waitsFor} receives a message for
     * users about the current wait.
     *
     * @throws IOException if the Raft address can't be listened on or the directory can't be written
     */
    public static Verdict await(
            RaftOptions options, PeerPort port, CompletableFuture<?> closed, Consumer<String> waitsFor)
            throws IOException {
        var known = NodeIdentity.of(options.directory());
        var identity = known.orElseGet(() -> NodeIdentity.fresh(options, NodeIdentity.Stage.AWAITING_ADMISSION));
        if (known.isEmpty()) {
            // Written before the first request: after a crash the node must have the incarnation that the others have
            // recorded.
            identity.write(options.directory());
        }
        return new FirstVoterAdmission(identity, options).await(port, closed, waitsFor);
    }

    private Verdict await(PeerPort port, CompletableFuture<?> closed, Consumer<String> waitsFor) throws IOException {
        var gate = PeerGate.open(PeerIdentity.joining(identity.nodeId(), options.raft()), options.tls());
        port.serve(gate, this);
        try (var peers = new Peers(gate)) {
            others.forEach((id, address) -> Thread.ofVirtual()
                    .name("takhin-admission-" + id)
                    .start(() -> queryUntilAnswered(peers, new RaftMember(id, address))));
            var _ = closed.thenRun(this::changed);
            for (int seen = 0; !closed.isDone(); seen = awaitChange(seen)) {
                var refusal = refusal();
                if (refusal.isPresent()) {
                    waitsFor.accept(refusal.get().reason() + ": " + advice(refusal.get()));
                    LOG.atError().addKeyValue("reason", refusal.get().reason()).log("This node must not vote");
                    return Verdict.REFUSED;
                }
                if (answers.size() <= others.size() / 2) {
                    waitsFor.accept(
                            "a new cluster starts when its initial voters have reached each other; no answer yet from "
                                    + missing());
                } else if (!knowsCluster()) {
                    waitsFor.accept(
                            "the initial voter with the lowest id determines the cluster id and its data groups; no"
                                    + " answer yet from "
                                    + missing());
                } else {
                    identity.in(clusterId, dataGroups).write(options.directory());
                    if (dataGroups != identity.dataGroups()) {
                        LOG.atWarn()
                                .addKeyValue("dataGroups", dataGroups)
                                .addKeyValue("own", identity.dataGroups())
                                .log("The initial voter with the lowest id has chosen another number of data groups");
                    }
                    LOG.atInfo().log("This node is an initial voter of its cluster");
                    return Verdict.GRANTED;
                }
            }
            return Verdict.CLOSED;
        } finally {
            end();
        }
    }

    /** Stops recording incarnations. The handler that serves the port next takes that over. */
    private synchronized void end() {
        ended.countDown();
    }

    /** Waits for another change than the last one seen. */
    private synchronized int awaitChange(int seen) {
        try {
            while (changes == seen) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return changes;
    }

    private synchronized void changed() {
        changes++;
        notifyAll();
    }

    @Override
    public boolean isPublic(ByteBuffer query) {
        return ReplicaQuery.isPublic(query);
    }

    /** Admits other initial voters; after this object's end, the node's next handler does. */
    @Override
    public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
        if (ReplicaQuery.read(message, RecordJson.Unknown.IGNORE) instanceof ReplicaQuery.Admit admit) {
            return CompletableFuture.completedFuture(RecordJson.toBytes(admit(admit.from(from))));
        }
        throw new PeerNotReadyException("the node waits for the other initial voters");
    }

    private synchronized PeerAdmission admit(ReplicaQuery.Admit query) throws IOException {
        if (ended.getCount() == 0) {
            throw new PeerNotReadyException("the node is starting");
        }
        return incarnations.admit(query).in(clusterId, dataGroups);
    }

    private Optional<PeerAdmission> refusal() {
        return answers.values().stream().filter(answer -> !answer.admitted()).findFirst();
    }

    private String advice(PeerAdmission refusal) {
        return refusal.advice().isEmpty()
                ? "run takhin add-voter " + options.nodeId() + " " + options.raft() + " against the cluster"
                : refusal.advice();
    }

    private String missing() {
        return others.entrySet().stream()
                .filter(other -> !answers.containsKey(other.getKey()))
                .map(other -> other.getKey() + " at " + other.getValue()
                        + Optional.ofNullable(failures.get(other.getKey()))
                                .map(failure -> " (" + failure + ")")
                                .orElse(""))
                .collect(Collectors.joining(", "));
    }

    private void queryUntilAnswered(Peers peers, RaftMember voter) {
        var query = new ReplicaQuery.Admit(
                KnownIncarnations.keyOf(identity.initialVoters()), identity.nodeId(), identity.incarnation());
        do {
            try {
                boolean isFinal = take(voter.id(), query(peers, voter, query));
                changed();
                if (isFinal) {
                    return;
                }
            } catch (IOException | RuntimeException e) {
                failures.put(voter.id(), String.valueOf(e.getMessage()));
                LOG.atDebug().addKeyValue("node", voter.id()).setCause(e).log("An initial voter does not answer yet");
                changed();
            }
        } while (!hasEndedWithin(RETRY_MS));
    }

    private boolean hasEndedWithin(long timeoutMs) {
        try {
            return ended.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private PeerAdmission query(Peers peers, RaftMember voter, ReplicaQuery.Admit query) throws IOException {
        var cluster = peers.identify(voter, IDENTIFY_TIMEOUT).clusterId();
        var group = cluster.isEmpty()
                ? JoinListener.GROUP
                : new RaftGroupIds(cluster, identity.dataGroups(), identity.epoch()).metadata();
        var answer = peers.source(group, voter).query(RecordJson.toBytes(query));
        return RecordJson.read(answer, PeerAdmission.class, RecordJson.Unknown.IGNORE);
    }

    /** Records a voter's answer; returns whether it is final. */
    private synchronized boolean take(int id, PeerAdmission answer) {
        if (answer.admitted() && !answer.clusterId().isEmpty()) {
            if (clusterId.isEmpty()) {
                clusterId = answer.clusterId();
            } else if (!clusterId.equals(answer.clusterId())) {
                answers.put(
                        id,
                        PeerAdmission.refused(
                                "node " + id + " belongs to cluster " + answer.clusterId() + ", this node to "
                                        + clusterId,
                                "reset the directory of the wrong one: takhin node reset --data-dir DIR"));
                return true;
            }
        }
        if (answer.admitted() && dataGroups == 0) {
            dataGroups = answer.dataGroups();
        } else if (answer.admitted() && answer.dataGroups() > 0 && answer.dataGroups() != dataGroups) {
            // The initial voter with the lowest id has lost its directory in between, and has chosen again.
            answers.put(
                    id,
                    PeerAdmission.refused(
                            "node " + id + " begins with " + answer.dataGroups() + " data groups, this node with "
                                    + dataGroups,
                            "start all initial voters with empty data directories"));
            return true;
        }
        answers.put(id, answer);
        return !answer.admitted() || knowsCluster();
    }

    private boolean knowsCluster() {
        return !clusterId.isEmpty() && dataGroups > 0;
    }
}
