package io.takhin.cli.cluster;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code recover partition}. */
public record RecoverPartitionCommand(Clients clients) implements Command {

    private static final Argument<String> TOPIC =
            Argument.one("TOPIC", "the topic's name", Completes.TOPIC, Values::topic);
    private static final Argument<Integer> PARTITION =
            Argument.one("PARTITION", "the partition's number", Completes.NOTHING, Values::count);

    private static final int RANGES_SHOWN = 100;

    /** Each request reads all records of the partition. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final View<ClusterRecoverPartition.Reply> VIEW =
            View.line(RecoverPartitionCommand::name, RecoverPartitionCommand::line);

    @Override
    public Description description() {
        return Description.of("recover partition", "recover a partition that has no intact replica")
                .details("Keeps every batch that is valid in a reachable replica, and gives up the other offsets,"
                        + " which consumers then skip. Shows those offsets and asks for confirmation unless --yes"
                        + " is given, and never loses more. Start unreachable nodes first: they may have the"
                        + " records. Reads the whole partition, so the default timeout is 10m.")
                .arguments(TOPIC, PARTITION)
                .options(DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin recover partition orders 3 --dry-run", "which offsets would be lost?")
                .output(ClusterRecoverPartition.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var reply = call(invocation, null);
        for (var node : reply.unreachable()) {
            invocation.warn("node " + node
                    + " is unreachable; its replica may have records that the others lack, and drops those"
                    + " that are given up");
        }
        if (!invocation.get(DryRun.OPTION)) {
            if (reply.change() == Change.UNCHANGED) {
                reply = new ClusterRecoverPartition.Reply(
                        reply.change(), false, reply.topic(), reply.partition(), reply.loss(), reply.unreachable());
            } else {
                invocation.confirm("Recover partition " + name(reply) + ", " + loss(reply.loss()) + "?");
                reply = call(invocation, reply.loss());
            }
        }
        invocation.print(VIEW, reply);
    }

    /** Without an accepted loss, this is a dry run. */
    private ClusterRecoverPartition.Reply call(Invocation invocation, ClusterRecoverPartition.@Nullable Loss accepted) {
        var request = new ClusterRecoverPartition.Request(
                invocation.get(TOPIC), invocation.get(PARTITION), accepted == null, accepted);
        try (var client = clients.open(invocation.globals())) {
            return client.call(
                    AdminMethods.CLUSTER_RECOVER_PARTITION,
                    request,
                    invocation.globals().timeout().orElse(TIMEOUT));
        }
    }

    private static String name(ClusterRecoverPartition.Reply reply) {
        return reply.topic() + "-" + reply.partition();
    }

    private static String line(ClusterRecoverPartition.Reply reply) {
        return reply.change() == Change.UNCHANGED
                ? "unchanged: no reachable replica of partition " + name(reply) + " is damaged"
                : DryRun.verb(reply.dryRun(), "recovered", "recover") + " partition " + name(reply) + ", "
                        + loss(reply.loss());
    }

    private static String loss(ClusterRecoverPartition.Loss loss) {
        var ranges = loss.ranges().stream()
                .limit(RANGES_SHOWN)
                .map(range -> range.first() + (range.last() > range.first() ? " to " + range.last() : ""))
                .collect(Collectors.joining(
                        ", ", " (", loss.ranges().size() > RANGES_SHOWN ? " and more, see -o json)" : ")"));
        return (loss.lostOffsets() == 0
                        ? "losing no records"
                        : "losing " + Text.count(loss.lostOffsets(), "offset") + ranges)
                + (loss.lostTransactions() == 0
                        ? ""
                        : ", including records of " + Text.count(loss.lostTransactions(), "transaction")
                                + " whose outcome is lost")
                + (loss.revivedBefore() == 0
                        ? ""
                        : ", possibly bringing back keys that were deleted before offset " + loss.revivedBefore())
                + (loss.unverifiedOffsets() == 0
                        ? ""
                        : ", keeping " + Text.count(loss.unverifiedOffsets(), "offset")
                                + " with a valid CRC, of which no manifest confirms that they belong to this"
                                + " partition");
    }
}
