package io.takhin.cli.cluster;

import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.NodeInfo;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.stream.WatchUpdate;
import io.takhin.common.admin.stream.WatchUpdate.TopicReadiness;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A condition of {@code wait}. */
sealed interface Condition {

    /** The forms of all conditions. */
    List<String> FORMS = List.of("ready", "leader", "nodes=N", "in-sync", "topic=NAME", "caught-up=ID");

    /** Whether the condition holds. */
    boolean holds(WatchUpdate state);

    /** Describes the part of the state that the condition depends on. */
    String observed(WatchUpdate state);

    /** Topics whose state must be included. */
    default List<String> topics() {
        return List.of();
    }

    /** Whether the condition needs a leader with a confirmed majority. */
    default boolean provenLeader() {
        return false;
    }

    /**
     * The health problems that block {@code in-sync} and {@code caught-up}: those that delay restarts, or are of an
     * unknown kind.
     */
    private static List<Health.Reason> problems(WatchUpdate state) {
        return state.health().reasons().stream()
                .filter(reason -> reason.problem().map(Problem::delaysRestarts).orElse(true))
                .toList();
    }

    /** The answering node is ready. */
    record Ready() implements Condition {
        @Override
        public boolean holds(WatchUpdate state) {
            return state.cluster().ready();
        }

        @Override
        public String observed(WatchUpdate state) {
            var node = "node " + state.cluster().nodeId();
            return holds(state)
                    ? node + " is ready"
                    : node + " is not ready"
                            + state.health().reasons().stream()
                                    .filter(reason -> reason.is(Problem.NOT_READY))
                                    .map(reason -> ": " + reason.message())
                                    .findFirst()
                                    .orElse("");
        }
    }

    /** The metadata has a leader with a majority. */
    record Leader() implements Condition {
        @Override
        public boolean holds(WatchUpdate state) {
            return state.cluster().leader() != null;
        }

        @Override
        public String observed(WatchUpdate state) {
            return holds(state) ? "node " + state.cluster().leader() + " leads" : "no node leads";
        }

        @Override
        public boolean provenLeader() {
            return true;
        }
    }

    /** At least this many nodes are alive, so that a script that adds them one by one can be run again. */
    record Nodes(int count) implements Condition {
        @Override
        public boolean holds(WatchUpdate state) {
            return alive(state) >= count;
        }

        @Override
        public String observed(WatchUpdate state) {
            var silent = state.cluster().nodes().stream()
                    .filter(node -> !node.alive())
                    .map(NodeInfo::id)
                    .collect(Collectors.joining(", "));
            return alive(state) + " of " + state.cluster().nodes().size() + " nodes are alive"
                    + (silent.isEmpty() ? "" : "; no answer from node " + silent);
        }

        private static long alive(WatchUpdate state) {
            return state.cluster().nodes().stream().filter(NodeInfo::alive).count();
        }
    }

    /** All replicas are in sync. */
    record InSync() implements Condition {
        @Override
        public boolean holds(WatchUpdate state) {
            return problems(state).isEmpty()
                    && state.topics().stream()
                            .allMatch(topic -> topic.underReplicated() == 0 && topic.leaderless() == 0);
        }

        @Override
        public String observed(WatchUpdate state) {
            var reasons = problems(state);
            if (!reasons.isEmpty()) {
                return reasons.getFirst().message();
            }
            return holds(state) ? "all replicas are in sync" : "some partitions lack a leader or a replica in sync";
        }
    }

    /** A topic exists and all its partitions have leaders. */
    record Topic(String name) implements Condition {
        @Override
        public boolean holds(WatchUpdate state) {
            return state.topics().stream().anyMatch(topic -> topic.name().equals(name) && topic.leaderless() == 0);
        }

        @Override
        public String observed(WatchUpdate state) {
            return state.topics().stream()
                    .filter(topic -> topic.name().equals(name))
                    .findFirst()
                    .map(Topic::leaders)
                    .orElse("topic " + name + " does not exist");
        }

        @Override
        public List<String> topics() {
            return List.of(name);
        }

        private static String leaders(TopicReadiness topic) {
            return "topic " + topic.name() + ": "
                    + (topic.leaderless() == 0
                            ? "every partition has a leader"
                            : topic.leaderless() + " of " + Text.count(topic.partitions(), "partition")
                                    + " without a leader");
        }
    }

    /** A member is alive and has no lag. */
    record CaughtUp(String nodeId) implements Condition {
        /**
         * Whether a health reason concerns only other nodes, given that the awaited node is alive and not listed as
         * lagging.
         */
        private static boolean isOfOtherNodes(Health.Reason reason) {
            return reason.is(Problem.NODE_DOWN) || reason.is(Problem.UNDER_REPLICATED);
        }

        @Override
        public boolean holds(WatchUpdate state) {
            return state.cluster().nodes().stream().anyMatch(node -> node.id().equals(nodeId) && node.alive())
                    && obstacle(state).isEmpty();
        }

        @Override
        public String observed(WatchUpdate state) {
            return state.cluster().nodes().stream()
                    .filter(node -> node.id().equals(nodeId))
                    .findFirst()
                    .map(node -> "node " + nodeId + " is "
                            + (node.alive()
                                    ? "alive"
                                            + obstacle(state)
                                                    .map(text -> "; " + text)
                                                    .orElse("")
                                    : "unreachable"))
                    .orElse("node " + nodeId + " is not a member");
        }

        private Optional<String> obstacle(WatchUpdate state) {
            var lagging = state.health().lagging();
            if (lagging != null && lagging.contains(nodeId)) {
                return Optional.of("some of its replicas are not in sync");
            }
            return problems(state).stream()
                    .filter(reason -> lagging == null || !isOfOtherNodes(reason))
                    .map(Health.Reason::message)
                    .findFirst();
        }
    }

    /**
     * Parses a condition.
     *
     * @throws IllegalArgumentException listing the valid conditions
     */
    static Condition parse(String text) {
        int equals = text.indexOf('=');
        var name = equals < 0 ? text : text.substring(0, equals + 1);
        var value = equals < 0 ? "" : text.substring(equals + 1);
        return switch (name) {
            case "ready" -> new Ready();
            case "leader" -> new Leader();
            case "in-sync" -> new InSync();
            case "nodes=" -> new Nodes(Values.positive(value));
            case "topic=" -> new Topic(Values.topic(value));
            case "caught-up=" -> new CaughtUp(Values.nodeId(value));
            default ->
                throw new IllegalArgumentException(
                        "unknown condition \"" + text + "\": expected one of " + String.join(", ", FORMS));
        };
    }
}
