package io.takhin.cli.restart;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster on virtual time. Node 1 is the only one that the operators can connect to. */
final class FakeNodes {

    static final String OLD = "1.0";
    static final String NEW = "2.0";

    /** A node passes through these after its start, unless its program is faulty. */
    enum Phase {
        DOWN,
        STARTING,
        LAGGING,
        WELL
    }

    static final class Node {
        final String id;
        Phase phase = Phase.WELL;
        String version = OLD;
        long startedMs = -3_600_000;

        /** Added to the virtual time for the node's own clock. */
        long clockOffsetMs;

        int starts;

        Node(int id) {
            this.id = String.valueOf(id);
        }
    }

    private record Event(long atMs, long number, Runnable action) {}

    final List<Node> nodes;
    final Map<String, Quota> quotas = new TreeMap<>();
    String leader = "1";
    int featureLevel = 1;
    int replicationFactor = 3;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::number));
    private long nowMs;
    private long scheduled;

    FakeNodes(int count) {
        nodes = IntStream.rangeClosed(1, count).mapToObj(Node::new).toList();
    }

    long nowMs() {
        return nowMs;
    }

    long wallMs() {
        return 1_800_000_000_000L + nowMs;
    }

    Node node(String id) {
        return nodes.get(Integer.parseInt(id) - 1);
    }

    void after(long delayMs, Runnable action) {
        events.add(new Event(nowMs + delayMs, scheduled++, action));
    }

    void advance(long ms) {
        long endMs = nowMs + ms;
        while (!events.isEmpty() && events.peek().atMs() <= endMs) {
            var event = events.remove();
            nowMs = Math.max(nowMs, event.atMs());
            event.action().run();
        }
        nowMs = endMs;
    }

    void stop(Node node) {
        node.phase = Phase.DOWN;
        node.starts++;
    }

    /** Starts a process, which reaches the next phase after each {@code stepMs}, up to {@code last}. */
    void start(Node node, String version, Phase last, long stepMs) {
        stop(node);
        int start = node.starts;
        node.version = version;
        node.startedMs = nowMs;
        long delayMs = 0;
        for (var phase : Phase.values()) {
            if (phase.compareTo(last) <= 0) {
                after(delayMs, () -> node.phase = node.starts == start ? phase : node.phase);
                delayMs += stepMs;
            }
        }
    }

    boolean hasQuorum() {
        return nodes.stream().filter(node -> node.phase != Phase.DOWN).count() > nodes.size() / 2;
    }

    /** The node, if a request to it gets through. */
    Node answering(String id) {
        if (node("1").phase.compareTo(Phase.LAGGING) < 0 || node(id).phase.compareTo(Phase.LAGGING) < 0) {
            throw TakhinException.of(ErrorCode.UNREACHABLE, "no answer from node " + id);
        }
        return node(id);
    }

    Observation report(String id) {
        answering(id);
        var reasons = new ArrayList<Health.Reason>();
        for (var node : nodes) {
            switch (node.phase) {
                case DOWN -> reasons.add(Problem.NODE_DOWN.reason("node " + node.id + " is unreachable"));
                case STARTING -> reasons.add(Problem.NODE_NOT_SERVING.reason("node " + node.id + " is starting"));
                case LAGGING, WELL -> {}
            }
        }
        var lagging = nodes.stream()
                .filter(node -> node.phase != Phase.WELL)
                .map(node -> node.id)
                .toList();
        if (!lagging.isEmpty()) {
            reasons.add(Problem.UNDER_REPLICATED.reason("with replicas that are not in sync: orders", List.of()));
        }
        int tolerance = Math.max(0, (Math.min(nodes.size(), replicationFactor) - 1) / 2 - lagging.size());
        var limit = replicationFactor < 3 ? Problem.LOW_TOLERANCE.reason("with too few replicas: orders") : null;
        var health = new Health(
                reasons.isEmpty(),
                true,
                tolerance,
                nodes.size(),
                nodes.size(),
                reasons,
                featureLevel,
                List.of(),
                null,
                lagging,
                null,
                limit);
        var members = nodes.stream().map(this::member).toList();
        return new Observation(
                id, new NodeList.Reply(hasQuorum() ? leader : null, 0, tolerance, members, null), health);
    }

    private NodeList.Node member(Node node) {
        return new NodeList.Node(
                node.id,
                NodeList.Role.VOTER,
                node.phase != Phase.DOWN,
                0,
                node.id.equals(leader) ? 1 : 0,
                0,
                false,
                node.version,
                node.version.equals(OLD) ? 1 : 2,
                "db" + node.id + ":7000",
                "",
                "",
                null,
                Map.of(),
                1,
                0,
                null,
                null,
                null);
    }
}
