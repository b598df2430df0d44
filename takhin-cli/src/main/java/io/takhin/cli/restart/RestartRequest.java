package io.takhin.cli.restart;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What the operator has asked for.
 *
 * @param nodes the ids of the nodes to restart; empty for all
 * @param version the version that the nodes must run afterwards
 * @param timeout the deadline of each step
 * @param settle how long a node must serve clients before it counts as returned
 * @param transfers whether leadership is moved before a command
 * @param fromStart whether to ignore what an earlier run has done
 */
record RestartRequest(
        NodeCommand run,
        Optional<NodeCommand> undo,
        List<String> nodes,
        Optional<String> version,
        Duration timeout,
        Duration settle,
        boolean transfers,
        boolean fromStart) {

    private static final Duration GRACE_MAX = Duration.ofSeconds(30);

    /**
     * The deadline for what should already be the case: that the cluster is in sync before the first node, and that a
     * node has begun to stop when its command has ended.
     */
    Duration grace() {
        return Collections.min(List.of(GRACE_MAX, timeout));
    }

    /** Equal for runs that continue each other. It is a hash, because a command may contain a secret. */
    String identity() {
        var parts = run.text() + "\0" + nodes.stream().sorted().toList() + "\0" + version.orElse("");
        return UUID.nameUUIDFromBytes(parts.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
