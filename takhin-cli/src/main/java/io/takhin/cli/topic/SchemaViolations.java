package io.takhin.cli.topic;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.cli.probe.NodeClients;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.Set;

/** Sums the records that have violated the schema validation of topics over all nodes. */
final class SchemaViolations {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int TOPICS_MAX = 10_000;

    private SchemaViolations() {}

    /** Prints a note for each topic. */
    static void note(Invocation invocation, Clients clients, Set<String> topics) throws InterruptedException {
        try (var nodes = new NodeClients(clients, invocation.globals())) {
            var answers = nodes.query(
                    nodes.cluster(TIMEOUT).nodes(),
                    TIMEOUT,
                    node -> node.call(AdminMethods.METRICS, new NodeMetrics.Request(TOPICS_MAX), TIMEOUT));
            var replies =
                    answers.stream().flatMap(answer -> answer.reply().stream()).toList();
            if (replies.isEmpty()) {
                invocation.note("the schema violations are unknown: "
                        + answers.getFirst().problem());
                return;
            }
            for (var name : topics) {
                long count = replies.stream()
                        .flatMap(reply -> reply.topics().stream())
                        .filter(topic -> topic.name().equals(name))
                        .mapToLong(TopicMetrics::schemaViolations)
                        .sum();
                invocation.note("schema violations of topic " + name + ": " + Text.count(count, "record")
                        + " since the nodes have started"
                        + (replies.size() < answers.size()
                                ? ", without " + Text.count(answers.size() - replies.size(), "node")
                                        + " that did not answer"
                                : "")
                        + (count == 0 ? "" : "; their logs have the reasons"));
            }
        } catch (TakhinException e) {
            invocation.note("the schema violations are unknown: " + e.error().message());
        }
    }
}
