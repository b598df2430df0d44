package io.takhin.cli.restart;

import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.json.Doc;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

@Doc("The result of a rolling restart.")
public record RestartResult(
        @Doc("Whether this was a dry run.") boolean dryRun,
        @Doc("The nodes, in the order of their restart.") List<Node> nodes,

        @Doc("Why the restart has stopped; absent if it is complete.") @Nullable
        String failure)
        implements ChangeReport {

    private static final Table<Node> TABLE = new Table<Node>()
            .left("NODE", Node::id)
            .left("HOST", Node::host)
            .left("STATE", node -> node.state.name().toLowerCase(Locale.ROOT))
            .kept()
            .left("BEFORE", node -> node.versionBefore.isEmpty() ? "unknown" : node.versionBefore)
            .left("RUNS", node -> node.version == null ? "no answer" : node.version)
            .kept();

    static final View<RestartResult> VIEW = new View<>(
            RestartResult::nodes,
            result -> result.nodes.stream().filter(Node::changed).map(Node::id).toList(),
            RestartResult::layout);

    /** What a restart has done to a node. */
    public enum State {
        /** It would get the command in a real run. */
        PLANNED,
        /** It already has the version that was asked for. */
        SKIPPED,
        /** It still has its process. */
        UNCHANGED,
        RESTARTED,
        /** It has got a command, and has not returned as it should. */
        FAILED,
        /** It was taken back. */
        UNDONE
    }

    @Doc("A node of a rolling restart.")
    public record Node(
            @Doc("Its id.") String id,
            @Doc("Its host.") String host,

            @Doc("planned (in a dry run), skipped, unchanged, restarted, failed or undone.")
            State state,

            @Doc("Its version before the restart; empty if unknown.")
            String versionBefore,

            @Doc("Its version now; absent if it does not answer.") @Nullable
            String version,

            @Doc("The command that it would get; only in a dry run.") @Nullable
            String command)
            implements ChangeReport {

        @Override
        public boolean changed() {
            return state != State.SKIPPED && state != State.UNCHANGED;
        }
    }

    /** Copies the list. */
    public RestartResult {
        nodes = List.copyOf(nodes);
    }

    /** The result of a real run. The cluster's report is empty if it does not answer. */
    static RestartResult of(Journal journal, Optional<Observation> cluster, @Nullable String failure) {
        return new RestartResult(
                false,
                journal.nodes().stream().map(node -> node(node, cluster, null)).toList(),
                failure);
    }

    /** The result of a dry run, in which the nodes that are due would get this command. */
    static RestartResult planned(Journal journal, Observation cluster, NodeCommand command) {
        return new RestartResult(
                true,
                (journal.undoing() ? journal.nodes().reversed() : journal.nodes())
                        .stream()
                                .map(node -> node(
                                        node, Optional.of(cluster), isDue(node, journal) ? command.of(node) : null))
                                .toList(),
                null);
    }

    private static boolean isDue(Journal.Node node, Journal journal) {
        return node.stage().isInFlight()
                || node.stage() == (journal.undoing() ? Journal.Stage.RESTARTED : Journal.Stage.PENDING);
    }

    private static Node node(Journal.Node node, Optional<Observation> cluster, @Nullable String command) {
        var state = switch (node.stage()) {
            case SKIPPED -> State.SKIPPED;
            case PENDING -> State.UNCHANGED;
            case RUNNING, RETURNING, UNDO_RUNNING, UNDO_RETURNING -> State.FAILED;
            case RESTARTED -> State.RESTARTED;
            case UNDONE -> State.UNDONE;
        };
        var version = cluster.flatMap(seen -> seen.node(node.id()))
                .filter(member -> member.alive() && !member.version().isEmpty())
                .map(member -> member.version());
        return new Node(
                node.id(),
                node.host(),
                command == null ? state : State.PLANNED,
                node.versionBefore(),
                version.orElse(null),
                command);
    }

    @Override
    public boolean changed() {
        return nodes.stream().anyMatch(Node::changed);
    }

    private static List<Block> layout(RestartResult result, boolean wide) {
        if (!result.dryRun) {
            return List.of(TABLE.grid(result.nodes, wide));
        }
        return result.nodes.stream()
                .<Block>map(node -> new Block.Line(
                        node.command == null
                                ? "dry run: would leave node " + node.id + " alone: it is "
                                        + node.state.name().toLowerCase(Locale.ROOT)
                                : "dry run: would run for node " + node.id + ": " + node.command))
                .toList();
    }
}
