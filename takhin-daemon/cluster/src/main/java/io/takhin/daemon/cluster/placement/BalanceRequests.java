package io.takhin.daemon.cluster.placement;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.placement.PlacementMove;
import io.takhin.daemon.core.placement.PlacementPlanner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.Stream;

/**
 * Operator requests for the distribution of replicas over the nodes. Blocks the caller.
 *
 * @param copiedBytesPerSecond the limit on what a node copies, 0 for none; Kafka's throttle takes precedence
 */
public record BalanceRequests(PlacementDriver driver, MetadataClient metadata, long copiedBytesPerSecond) {

    /** Starts or stops balancing; a dry run only shows what would move. */
    public ClusterBalance.Reply balance(ClusterBalance.Request request, Duration timeout) {
        var count = request.dataGroups();
        if (count != null && (count < 1 || count > RaftOptions.DATA_GROUPS_MAX)) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "invalid number of data groups " + count + ": expected 1 to " + RaftOptions.DATA_GROUPS_MAX);
        }
        metadata.refresh(timeout);

        var before = metadata.image().control().placement();
        var command = new MetadataCommand.Balance(!request.stop(), request.dataGroups());
        if (!request.dryRun()) {
            metadata.command(command, timeout);
        }
        var image = after(command);
        var planner = driver.planner(image);
        var running = planner.runningMoves();
        var all = Stream.concat(running.stream(), planner.laterMoves().stream()).toList();
        var copyMs = PlacementPlanner.copyMs(
                all,
                node -> image.control()
                        .number(node, ClusterControl.COPY_THROTTLE)
                        .orElse(copiedBytesPerSecond));
        var obstacles = new ArrayList<String>();
        if (!request.stop()) {
            driver.outlook(image).obstaclesToBalance().forEach(obstacle -> obstacles.add(obstacle.text()));
        }
        if (count != null && all.isEmpty() && image.control().placed().size() > count) {
            obstacles.add("no data groups can be merged now: two must have leaders and the same replication factor,"
                    + " and with more than three voters must not exceed one node's share together");
        }
        return new ClusterBalance.Reply(
                request.dryRun(),
                before.balancing() == request.stop() || (count != null && count != before.dataGroups()),
                image.control().placement().balancing(),
                image.control().placed().size(),
                image.control().placement().dataGroups(),
                all.stream().map(move -> move(move, running.contains(move))).toList(),
                all.stream().mapToLong(PlacementMove::copiedBytes).sum(),
                copyMs.isPresent() ? copyMs.getAsLong() : null,
                obstacles.isEmpty() ? null : obstacles);
    }

    private MetadataImage after(MetadataCommand command) {
        var image = metadata.image();
        return switch (MetadataMachine.decide(image, command)) {
            case Decision.Accepted(var events) -> image.with(events);
            case Decision.Rejected(var rejection) -> throw TakhinException.of(ErrorCode.CONFLICT, rejection.message());
        };
    }

    private static ClusterBalance.Move move(PlacementMove move, boolean running) {
        return new ClusterBalance.Move(
                RaftGroupIds.dataName(move.before().group()),
                move.before().nodes().stream().map(String::valueOf).toList(),
                move.nodes().stream().map(String::valueOf).toList(),
                move.reason(),
                move.copiedBytes(),
                running);
    }
}
