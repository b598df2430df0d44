package io.takhin.cli.mirror;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.admin.mirror.MirrorVerify;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** {@code mirror verify}. */
public record MirrorVerifyCommand(Clients clients) implements Command {

    /** The output. */
    @Doc("The comparison of a mirror with its source.")
    public record Result(
            @Doc("The compared partitions.") List<MirrorVerify.Reply> partitions,

            @Doc("Those that could not be compared, each with the reason.")
            List<String> failures) {}

    private static final Argument<List<String>> TOPICS =
            Argument.many("TOPIC", "only these topics (default: all)", 0, Completes.TOPIC, Values::topic);
    private static final View<Result> VIEW = View.table(
            Result::partitions,
            reply -> reply.topic() + "-" + reply.partition(),
            new Table<MirrorVerify.Reply>()
                    .left("TOPIC", MirrorVerify.Reply::topic)
                    .right("PARTITION", MirrorVerify.Reply::partition)
                    .right("FROM", MirrorVerify.Reply::from)
                    .right("TO", MirrorVerify.Reply::to)
                    .right("EQUAL", MirrorVerify.Reply::equal)
                    .right("COMPACTED", MirrorVerify.Reply::compacted)
                    .sentence("DIFFERENCE", reply -> Objects.requireNonNullElse(reply.difference(), "")));

    @Override
    public Description description() {
        return Description.of("mirror verify", "compare the records of a mirror with its source")
                .details("Reads the offsets that both sides have, and compares keys, values, headers, timestamps,"
                        + " compression, producers and transaction markers. COMPACTED counts records that only"
                        + " one side still has, and that compaction may remove. Exits with 10 if there is a"
                        + " difference, if a topic is not current, or, without TOPIC, if the mirror is not, since"
                        + " a matching topic may then be missing. The mirror's rate limit does not apply;"
                        + " --timeout applies to each step of a few seconds.")
                .arguments(MirrorOptions.MIRROR, TOPICS)
                .exits(
                        ExitCode.NOT_FOUND,
                        ExitCode.CONFLICT,
                        ExitCode.REFUSED,
                        ExitCode.NO_LEADER,
                        ExitCode.CONDITION_FALSE)
                .example("takhin mirror verify old orders", "before it is promoted")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var mirror = MirrorOptions.status(clients, invocation);
        var partitions = mirror.topics().stream()
                .collect(Collectors.toMap(MirrorStatus.Topic::name, MirrorStatus.Topic::partitions));
        var topics = invocation.get(TOPICS).isEmpty()
                ? mirror.topics().stream().map(MirrorStatus.Topic::name).toList()
                : invocation.get(TOPICS);
        var conflicts = invocation.get(TOPICS).isEmpty() ? mirror.conflicts() : List.<String>of();
        if (topics.isEmpty() && conflicts.isEmpty()) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "mirror " + mirror.name() + " has no topics to compare");
        }
        var results = new ArrayList<MirrorVerify.Reply>();
        var failures = new LinkedHashMap<String, TakhinException>();
        try (var client = clients.open(invocation.globals())) {
            for (var topic : topics) {
                // A topic that is not mirrored gets one request, so that the node reports the error.
                for (int partition = 0; partition < partitions.getOrDefault(topic, 1); partition++) {
                    try {
                        results.add(compare(client, invocation, mirror.name(), topic, partition));
                    } catch (TakhinException e) {
                        if (Thread.currentThread().isInterrupted()) {
                            throw e;
                        }
                        var line = topic + "-" + partition + " was not compared: "
                                + e.error().message();
                        invocation.warn(line);
                        failures.put(line, e);
                    }
                }
            }
        }
        invocation.print(VIEW, new Result(results, List.copyOf(failures.keySet())));
        long different =
                results.stream().filter(reply -> reply.difference() != null).count();
        if (different > 0) {
            throw TakhinException.of(
                    ErrorCode.CONDITION_FALSE, "found a difference in " + Text.count(different, "partition"));
        }
        if (!failures.isEmpty()) {
            var first = failures.firstEntry().getValue();
            throw TakhinException.of(
                    first.error().code(), Text.count(failures.size(), "partition") + " could not be compared", first);
        }
        if (!conflicts.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.CONDITION_FALSE,
                            "not copied, because another topic has the name here: " + String.join(", ", conflicts))
                    .withHint(MirrorOptions.conflictHint(conflicts));
        }
        for (var topic : mirror.topics()) {
            if (topic.state() != MirrorStatus.State.CURRENT && topics.contains(topic.name())) {
                throw TakhinException.of(
                                ErrorCode.CONDITION_FALSE,
                                "the copied records are equal, but topic " + topic.name() + " may lack others: it was "
                                        + Values.name(topic.state()))
                        .withHint("see takhin mirror status " + mirror.name());
            }
        }
        if (invocation.get(TOPICS).isEmpty() && mirror.state() != MirrorStatus.State.CURRENT) {
            throw TakhinException.of(
                            ErrorCode.CONDITION_FALSE,
                            "the copied records are equal, but matching topics may be missing: the mirror was "
                                    + Values.name(mirror.state()))
                    .withHint("see takhin mirror status " + mirror.name());
        }
    }

    private static MirrorVerify.Reply compare(
            AdminClient client, Invocation invocation, String mirror, String topic, int partition) {
        MirrorVerify.Reply reply = null;
        do {
            var request = new MirrorVerify.Request(mirror, topic, partition, reply == null ? null : reply.cursor());
            reply = client.call(
                    MirrorMethods.VERIFY, request, invocation.globals().timeoutOrDefault());
        } while (reply.cursor() != null);
        return reply;
    }
}
