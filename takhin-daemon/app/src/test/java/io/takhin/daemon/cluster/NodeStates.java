package io.takhin.daemon.cluster;

import io.takhin.daemon.app.NodeSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The data groups in the newest snapshots of nodes: topics, end offsets of partitions, and producers. */
final class NodeStates {

    private final List<Path> nodes;

    /** Reads these data directories. */
    NodeStates(List<Path> nodes) {
        this.nodes = nodes;
    }

    /** Whether all nodes have the same state, which takes a moment after the last entry. */
    boolean same() {
        var states = nodes.stream().map(NodeStates::of).distinct().toList();
        return states.size() == 1 && !states.getFirst().isEmpty();
    }

    /** Whether a node knows a producer. */
    boolean know(long producer) {
        return nodes.stream()
                .map(NodeStates::of)
                .anyMatch(state -> state.isEmpty() || state.contains("\"" + producer + "\""));
    }

    private static String of(Path node) {
        var bodies = new TreeMap<String, String>();
        try (Stream<Path> groups = Files.list(node.resolve("snapshots"))) {
            for (var group : groups.toList()) {
                var name = String.valueOf(group.getFileName());
                if (name.startsWith("data-")) {
                    NodeSnapshots.of(node, name)
                            .newest()
                            .ifPresent(newest -> bodies.put(name, new String(newest.body(), StandardCharsets.UTF_8)));
                }
            }
        } catch (NoSuchFileException e) {
            // An older snapshot was deleted meanwhile; the next attempt finds the newer one.
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bodies.isEmpty() ? "" : bodies.toString();
    }
}
