package io.takhin.cli.top;

import static io.takhin.cli.top.NodeRows.lag;
import static io.takhin.cli.top.NodeRows.time;
import static io.takhin.cli.top.NodeRows.up;

import io.takhin.cli.output.Block;
import io.takhin.cli.output.Block.Field;
import io.takhin.cli.output.ShortNumbers;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.cli.top.TopView.Group;
import io.takhin.cli.top.TopView.Node;
import io.takhin.cli.top.TopView.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Output of {@code top --once}. */
final class TopText {

    private static final Table<Node> NODES = new Table<Node>()
            .left("NODE", Node::id)
            .left("STATE", NodeRows::state)
            .right("LEADS", node -> up(node, Integer.toString(node.leads())))
            .right("LAG", node -> lag(node.lagEntries()))
            .right("IN/s", node -> up(node, ShortNumbers.number(node.traffic().bytesInPerSecond())))
            .right("OUT/s", node -> up(node, ShortNumbers.number(node.traffic().bytesOutPerSecond())))
            .right("P99", node -> time(node.traffic(), node.traffic().commitP99Us()))
            .right("CPU", node -> up(node, Math.round(node.cpuPercent()) + "%"))
            .right("HEAP", node -> ShortNumbers.percent(node.heapUsedBytes(), node.heapMaxBytes()))
            .right("STORED", node -> up(node, ShortNumbers.number(node.logBytes())))
            .right("COPY/s", node -> up(node, ShortNumbers.number(node.copiedBytesPerSecond())))
            .right("FREE", node -> up(node, ShortNumbers.number(node.diskFreeBytes())))
            .wideRight("QUEUE", Node::inFlight)
            .wideRight("CONN", Node::connections)
            .wideRight("UP", node -> up(node, ShortNumbers.span(node.uptimeMs())))
            .wideLeft("VERSION", Node::version)
            .wideLeft("ADDRESS", Node::address)
            .sentence("PROBLEM", node -> Objects.requireNonNullElse(node.problem(), ""));

    private static final Table<Topic> TOPICS = new Table<Topic>()
            .left("TOPIC", Topic::name)
            .right("PARTS", Topic::partitions)
            .right("IN/s", topic -> ShortNumbers.number(topic.bytesInPerSecond()))
            .right("OUT/s", topic -> ShortNumbers.number(topic.bytesOutPerSecond()))
            .right("REC/s", topic -> ShortNumbers.number(topic.recordsInPerSecond()))
            .wideRight("REQ/s", topic -> ShortNumbers.number(topic.requestsPerSecond()))
            .right("ERR/s", topic -> ShortNumbers.number(topic.errorsPerSecond()))
            .right("SIZE", topic -> ShortNumbers.number(topic.sizeBytes()))
            .right("LAG", topic -> lag(topic.lag()));

    private static final Table<Group> GROUPS = new Table<Group>()
            .left("RAFT GROUP", Group::name)
            .left("LEADER", group -> Objects.requireNonNullElse(group.leader(), "none"))
            .right("TERM", Group::term)
            .right("COMMITTED", Group::commitIndex)
            .right("PENDING", Group::pending)
            .right("LAG", Group::lagEntries);

    private TopText() {}

    /** The view with its topics filtered and sorted. */
    static View<TopView> view(Settings settings) {
        return new View<>(
                TopView::topics,
                view -> view.topics().stream().map(Topic::name).toList(),
                (view, wide) -> layout(view, wide, settings));
    }

    private static List<Block> layout(TopView view, boolean wide, Settings settings) {
        var total = view.total();
        var blocks = new ArrayList<Block>();
        var fields = new ArrayList<>(List.of(
                new Field("Cluster", view.clusterId()),
                new Field("Leader", Objects.requireNonNullElse(view.leader(), "none")),
                new Field(
                        "In",
                        ShortNumbers.number(total.bytesInPerSecond()) + "B/s, "
                                + ShortNumbers.number(total.recordsInPerSecond()) + " records/s"),
                new Field("Out", ShortNumbers.number(total.bytesOutPerSecond()) + "B/s"),
                new Field(
                        "Commit",
                        "p50 " + time(total, total.commitP50Us()) + ", p90 " + time(total, total.commitP90Us())
                                + ", p99 " + time(total, total.commitP99Us()) + ", p99.9 "
                                + time(total, total.commitP999Us()) + ", max "
                                + time(total, total.commitMaxUs()))));
        long throttledMs = view.nodes().stream().mapToLong(Node::throttledMs).sum();
        if (throttledMs > 0) {
            fields.add(new Field("Throttled", "clients, for " + ShortNumbers.us(throttledMs * 1000)));
        }
        view.lagNote().ifPresent(note -> fields.add(new Field("Lag", note)));
        view.mirrors().forEach(mirror -> fields.add(new Field("Mirror", mirror.text())));
        blocks.add(new Block.Fields(fields));
        blocks.add(NODES.grid(view.nodes(), wide));
        if (!view.groups().isEmpty()) {
            blocks.add(GROUPS.grid(view.groups(), wide));
        }
        var topics = settings.shown(view.topics());
        if (!topics.isEmpty()) {
            blocks.add(TOPICS.grid(topics, wide));
        }
        return blocks;
    }
}
