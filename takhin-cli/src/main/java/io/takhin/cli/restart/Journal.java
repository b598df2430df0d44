package io.takhin.cli.restart;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a rolling restart. It is stored before each command, so that another run can continue.
 *
 * @param holder the random name under which the restart holds the {@link Lease}
 * @param request a hash of what was asked for; only a run with the same hash continues
 * @param savedAtMs when it was stored, in ms since the epoch
 * @param nodes in the order of their restart
 * @param failure why the restart has stopped; empty if no node has failed
 * @param undoing whether the changed nodes are being taken back
 * @param child the operator's command, as long as it may run
 */
record Journal(
        String holder,
        String request,
        long savedAtMs,
        List<Node> nodes,
        String failure,
        boolean undoing,
        @Nullable Child child) {

    /** The stages of a node. Each is followed by the next one, unless something fails. */
    enum Stage {
        /** It has the version that was asked for, and is left alone. */
        SKIPPED,
        PENDING,
        /** The command was started, and is not known to have succeeded. A failed node returns to this stage. */
        RUNNING,
        /** The command has succeeded. */
        RETURNING,
        RESTARTED,
        /** Like {@link #RUNNING}, for the command of {@code --undo}. */
        UNDO_RUNNING,
        UNDO_RETURNING,
        UNDONE;

        /** Whether a command was started on the node, and it has not returned since. */
        boolean isInFlight() {
            return this == RUNNING || this == RETURNING || this == UNDO_RUNNING || this == UNDO_RETURNING;
        }

        boolean isUndoing() {
            return this == UNDO_RUNNING || this == UNDO_RETURNING;
        }

        /** Whether there is something to take back. */
        boolean isChanged() {
            return this == RESTARTED || isInFlight();
        }
    }

    /**
     * A node of the restart.
     *
     * @param versionBefore its version before the restart; empty if unknown
     * @param levelBefore the newest feature level that this version supports; 0 if unknown
     * @param version the version with which it has last returned, or else {@code versionBefore}
     * @param attempts null until a command is started on it
     */
    record Node(
            String id,
            String host,
            Stage stage,
            String versionBefore,
            int levelBefore,
            String version,
            @Nullable Attempts attempts) {

        Node in(Stage next) {
            return new Node(
                    id, host, next, versionBefore, levelBefore, version, next == Stage.PENDING ? null : attempts);
        }

        /** A copy for the start of a command, with the process that the node has just before it. */
        Node started(boolean undo, Sighting process) {
            var original = attempts == null ? process : attempts.original;
            var first = attempts != null && stage.isInFlight() && stage.isUndoing() == undo ? attempts.first : process;
            return new Node(
                    id,
                    host,
                    undo ? Stage.UNDO_RUNNING : Stage.RUNNING,
                    versionBefore,
                    levelBefore,
                    version,
                    new Attempts(original, first, process));
        }

        Node returned(String newVersion) {
            var next = stage.isUndoing() ? Stage.UNDONE : Stage.RESTARTED;
            return new Node(id, host, next, versionBefore, levelBefore, newVersion, attempts);
        }
    }

    /**
     * The processes that a node had before commands.
     *
     * @param original before any command
     * @param first before the first attempt of the present command, which is repeated after an interruption
     * @param latest before its latest attempt
     */
    record Attempts(Sighting original, Sighting first, Sighting latest) {}

    /** A process of this machine. Its start time tells it from a later process with the same id. */
    record Child(long pid, long startedAtMs) {}

    Journal {
        nodes = List.copyOf(nodes);
    }

    /** The node that is between a command and its return. No other node gets a command meanwhile. */
    Optional<Node> inFlight() {
        return nodes.stream().filter(node -> node.stage.isInFlight()).findFirst();
    }

    /** Whether any node has got a command that was not taken back. */
    boolean hasChanges() {
        return nodes.stream().anyMatch(node -> node.stage.isChanged());
    }

    Journal with(Node changed) {
        return with(nodes.stream()
                .map(node -> node.id.equals(changed.id) ? changed : node)
                .toList());
    }

    Journal with(List<Node> all) {
        return new Journal(holder, request, savedAtMs, all, failure, undoing, child);
    }

    Journal withChild(@Nullable Child process) {
        return new Journal(holder, request, savedAtMs, nodes, failure, undoing, process);
    }

    Journal withFailure(String reason, boolean undo) {
        return new Journal(holder, request, savedAtMs, nodes, reason, undo, child);
    }

    Journal savedAt(long nowMs) {
        return new Journal(holder, request, nowMs, nodes, failure, undoing, child);
    }
}
