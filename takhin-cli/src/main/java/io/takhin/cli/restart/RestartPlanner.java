package io.takhin.cli.restart;

import io.takhin.cli.restart.Journal.Node;
import io.takhin.cli.restart.Journal.Stage;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.config.HostPort;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** The decisions of a rolling restart, as pure functions. */
record RestartPlanner(RestartRequest request) {

    /** After this time, the same command is more likely a new restart than the continuation of an old one. */
    private static final Duration JOURNAL_AGE_MAX = Duration.ofDays(1);

    /** What follows from the process that a node has after its command. */
    enum Verdict {
        /** It is the process that the command was to produce. */
        EXPECTED,
        /** It is the process from before the command. */
        UNCHANGED,
        /** It is unchanged, but that is in order: an earlier attempt has replaced it, or there is nothing to undo. */
        UNCHANGED_IN_ORDER
    }

    /**
     * The journal with which a run begins.
     *
     * @param holder the name for the lease, unless the stored journal has one
     * @throws TakhinException if a node is unknown, or has no valid command of its own
     */
    Journal begin(Optional<Journal> stored, Observation cluster, String holder, long nowMs) {
        var planned = order(cluster);
        request.run().requireDistinct("--run", planned);
        request.undo().ifPresent(undo -> undo.requireDistinct("--undo", planned));
        var fresh = new Journal(
                stored.map(Journal::holder).orElse(holder),
                request.identity(),
                nowMs,
                planned,
                "",
                false,
                stored.map(Journal::child).orElse(null));
        return stored.filter(old -> !request.fromStart()
                        && old.request().equals(request.identity())
                        && old.hasChanges()
                        && nowMs - old.savedAtMs() < JOURNAL_AGE_MAX.toMillis())
                .map(old -> continued(old, fresh))
                .orElse(fresh);
    }

    /** Nodes with problems come first, because the cluster can spare no other; then by the groups that they lead. */
    private List<Node> order(Observation cluster) {
        for (var id : request.nodes()) {
            if (cluster.node(id).isEmpty()) {
                throw TakhinException.of(ErrorCode.NOT_FOUND, "node " + id + " is not a member")
                        .withHint("list the nodes with: takhin node list");
            }
        }
        return cluster.members().nodes().stream()
                .filter(node -> request.nodes().isEmpty() || request.nodes().contains(node.id()))
                .sorted(Comparator.comparing((NodeList.Node node) ->
                                cluster.trouble(node.id()).isEmpty())
                        .thenComparing(
                                node -> node.id().equals(cluster.members().leader()))
                        .thenComparingInt(NodeList.Node::leads))
                .map(this::planned)
                .toList();
    }

    private Node planned(NodeList.Node node) {
        var address = node.raft().isEmpty() ? node.kafka() : node.raft();
        var host = address.isEmpty() ? "" : HostPort.parse(address).host();
        var stage =
                node.alive() && request.version().equals(Optional.of(node.version())) ? Stage.SKIPPED : Stage.PENDING;
        return new Node(node.id(), host, stage, node.version(), node.featureLevel(), node.version(), null);
    }

    /** Keeps what an earlier run has done to nodes that are still members, unless their version has changed since. */
    private Journal continued(Journal old, Journal fresh) {
        boolean undoing = old.undoing() && request.undo().isPresent();
        var kept = old.nodes().stream()
                .filter(node -> fresh.nodes().stream()
                        .anyMatch(now -> now.id().equals(node.id()) && stillHolds(node, now, undoing)))
                .toList();
        var others = fresh.nodes().stream()
                .filter(now -> kept.stream().noneMatch(node -> node.id().equals(now.id())));
        return fresh.with(Stream.concat(kept.stream(), others).toList())
                .withFailure(undoing ? old.failure() : "", undoing);
    }

    private static boolean stillHolds(Node stored, Node now, boolean undoing) {
        return switch (stored.stage()) {
            case SKIPPED, PENDING -> false;
            case RUNNING, RETURNING, UNDO_RUNNING, UNDO_RETURNING -> true;
            case RESTARTED -> now.version().isEmpty() || now.version().equals(stored.version());
            case UNDONE -> undoing;
        };
    }

    /** The node to work on; empty if none is left. Nodes are taken back in reverse order, the failed one first. */
    Optional<Node> next(Journal journal) {
        return journal.inFlight()
                .or(() -> (journal.undoing() ? journal.nodes().reversed() : journal.nodes())
                        .stream()
                                .filter(node -> node.stage() == (journal.undoing() ? Stage.RESTARTED : Stage.PENDING))
                                .findFirst());
    }

    /**
     * Why a node must not get a command now; empty if it may. All other nodes have to be well. So does the node itself,
     * unless this restart has changed it or the operator has named it.
     */
    Optional<String> obstacle(Node node, Observation cluster) {
        if (cluster.node(node.id()).isEmpty()) {
            return cluster.trouble(node.id());
        }
        if (isLost(node, cluster)) {
            return Optional.empty();
        }
        boolean named = request.nodes().contains(node.id());
        if (named && cluster.isDown(node.id()) && cluster.members().leader() != null) {
            return Optional.empty();
        }
        return named || node.stage().isChanged() ? cluster.obstacleBesides(node.id()) : cluster.obstacle();
    }

    /** Whether a node is down after its command. Another command can't take more from the cluster. */
    boolean isLost(Node node, Observation cluster) {
        return node.stage().isInFlight() && cluster.isDown(node.id());
    }

    /** Why a node can't be taken back at all; empty if it can. */
    Optional<String> irreversible(Node node, Observation cluster) {
        int level = cluster.health().featureLevel();
        return node.levelBefore() > 0 && node.levelBefore() < level
                ? Optional.of("takhin cluster upgrade has raised the feature level to " + level + ", which version "
                        + node.versionBefore() + " does not support")
                : Optional.empty();
    }

    /** The nodes that should take over leadership, the best first: those whose next restart is furthest away. */
    List<String> successors(Node node, Journal journal, Observation cluster) {
        var due = (journal.undoing() ? journal.nodes() : journal.nodes().reversed())
                .stream()
                        .filter(other -> other.stage() == (journal.undoing() ? Stage.RESTARTED : Stage.PENDING))
                        .map(Node::id)
                        .toList();
        var others = cluster.members().nodes().stream().map(NodeList.Node::id).filter(id -> !due.contains(id));
        // The last node keeps its leadership until the others have shown that the command works.
        var last = due.stream().limit(journal.undoing() ? 0 : 1);
        return Stream.of(last, others, due.stream())
                .flatMap(ids -> ids)
                .distinct()
                .filter(id -> !id.equals(node.id()))
                .toList();
    }

    /** Judges the process that a node has after its command has succeeded. */
    Verdict verdict(Node node, Sighting process) {
        var attempts = Objects.requireNonNull(node.attempts());
        if (process.startedAfter(attempts.latest())) {
            return Verdict.EXPECTED;
        }
        return process.startedAfter(attempts.first())
                        || (node.stage().isUndoing() && !process.startedAfter(attempts.original()))
                ? Verdict.UNCHANGED_IN_ORDER
                : Verdict.UNCHANGED;
    }

    /** Why a node must not return with this version; empty if it may. */
    Optional<String> wrongVersion(Node node, String version) {
        var wanted = node.stage().isUndoing()
                ? node.versionBefore()
                : request.version().orElse("");
        return wanted.isEmpty() || wanted.equals(version)
                ? Optional.empty()
                : Optional.of("node " + node.id() + " runs version " + version + " instead of " + wanted);
    }

    /**
     * The nodes that have got no command, but have a new process all the same, as after a command that names the wrong
     * node.
     *
     * @param uptimeMs the age of a node's process; empty if it does not answer
     */
    static List<Node> outOfTurn(Journal journal, long elapsedMs, Function<String, OptionalLong> uptimeMs) {
        return journal.nodes().stream()
                .filter(node -> node.stage() == Stage.PENDING || node.stage() == Stage.SKIPPED)
                .filter(node -> uptimeMs.apply(node.id()).orElse(elapsedMs) < elapsedMs)
                .toList();
    }

    /** Names a node that no longer runs the version with which it has returned or was skipped; empty if none. */
    Optional<String> changedSince(Journal journal, Observation cluster) {
        return journal.nodes().stream()
                .flatMap(node -> cluster.node(node.id()).stream()
                        .filter(now ->
                                !now.version().isEmpty() && !now.version().equals(node.version()))
                        .map(now -> "node " + node.id() + " runs version " + now.version() + " instead of "
                                + node.version() + " by now"))
                .findFirst();
    }

    /** A node that had returned, and is not well now. */
    Optional<Node> relapsed(Journal journal, Observation cluster) {
        return journal.nodes().stream()
                .filter(node -> node.stage() == Stage.RESTARTED
                        && cluster.node(node.id()).isPresent())
                .filter(node -> cluster.trouble(node.id()).isPresent())
                .min(Comparator.comparing(node -> !cluster.isDown(node.id())));
    }
}
