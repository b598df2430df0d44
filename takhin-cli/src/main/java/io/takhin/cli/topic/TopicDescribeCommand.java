package io.takhin.cli.topic;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Block.Field;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicDescription;
import io.takhin.common.admin.topic.TopicDescription.Partition;
import io.takhin.common.json.Doc;
import io.takhin.common.model.config.ConfigEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** {@code topic describe}. */
public record TopicDescribeCommand(Clients clients) implements Command {

    private static final Argument<List<String>> TOPICS =
            Argument.many("TOPIC", "the topics' names", 1, Completes.TOPIC, Values::topic);

    private static final Table<Partition> PARTITIONS = new Table<Partition>()
            .right("PARTITION", Partition::partition)
            .left("LEADER", partition -> Objects.requireNonNullElse(partition.leader(), "none"))
            .left("REPLICAS", partition -> String.join(",", partition.replicas()))
            .left("IN-SYNC", partition -> String.join(",", partition.inSync()))
            .right("START", partition -> ifKnown(partition, partition.startOffset()))
            .right("END", partition -> ifKnown(partition, partition.endOffset()))
            .right("SIZE", partition -> ifKnown(partition, Text.bytes(partition.sizeBytes())))
            .wideRight("STABLE", partition -> ifKnown(partition, partition.stableOffset()))
            .wideRight("EPOCH", Partition::leaderEpoch)
            .wideRight("DATA GROUP", Partition::group)
            .wideRight("BYTES", partition -> ifKnown(partition, partition.sizeBytes()));

    private static final Table<Partition> MOVING = new Table<Partition>()
            .right("PARTITION", Partition::partition)
            .left("MOVING TO", partition -> String.join(",", Objects.requireNonNull(partition.movingTo())));
    private static final Table<Partition> OFFLINE = new Table<Partition>()
            .right("PARTITION", Partition::partition)
            .sentence("REPLICA OFFLINE", partition -> Objects.requireNonNullElse(partition.offline(), ""));

    private static final Table<ConfigEntry> CONFIGS = new Table<ConfigEntry>()
            .left("CONFIG", ConfigEntry::name)
            .left("VALUE", ConfigEntry::value)
            .left("SET BY", config -> Values.name(config.source()));

    private static final View<TopicDescription> VIEW =
            View.of(topic -> List.of(topic.name()), TopicDescribeCommand::layout);

    @Doc("Several topics.")
    public record Described(@Doc("The topics.") List<TopicDescription> topics) {}

    @Override
    public Description description() {
        return Description.of("topic describe", "show topics with their partitions and configs")
                .details("The table lists the configs that were set; -o wide lists all configs with their effective"
                        + " values.")
                .arguments(TOPICS)
                .exits(ExitCode.NOT_FOUND, ExitCode.PARTIAL)
                .example("takhin topic describe orders", "leaders, offsets and sizes by partition")
                .example("takhin topic describe orders -o json | jq '.partitions[].endOffset'", "the end offsets")
                .output(TopicDescription.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var validated = new TreeSet<String>();
        try (var client = clients.open(invocation.globals())) {
            TopicOptions.each(invocation, invocation.get(TOPICS), VIEW, Described::new, _ -> false, name -> {
                var topic = client.call(
                        AdminMethods.TOPIC_DESCRIBE,
                        new TopicDescribe.Request(name),
                        invocation.globals().timeoutOrDefault());
                if (topic.configs().stream().anyMatch(config -> config.name().startsWith("schema.validation."))) {
                    validated.add(name);
                }
                return topic;
            });
        }
        var form = invocation.globals().output();
        if (!validated.isEmpty() && (form == OutputForm.TABLE || form == OutputForm.WIDE)) {
            SchemaViolations.note(invocation, clients, validated);
        }
    }

    /**
     * Formats the lowest replica count of the topic's partitions, followed by the requested replication factor if that
     * differs, as it can after the cluster has grown or shrunk.
     */
    private static String replicationFactor(TopicDescription topic) {
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .filter(count -> count > 0)
                .min()
                .orElse(topic.replicationFactor());
        return replicas == topic.replicationFactor()
                ? String.valueOf(replicas)
                : replicas + " (requested " + topic.replicationFactor() + ")";
    }

    /** Whether a replica has reported the offsets and the size. */
    private static boolean isKnown(Partition partition) {
        return partition.endOffset() >= 0;
    }

    private static Object ifKnown(Partition partition, Object value) {
        return isKnown(partition) ? value : "-";
    }

    private static String size(TopicDescription topic) {
        var size = Text.bytes(
                topic.partitions().stream().mapToLong(Partition::sizeBytes).sum());
        long unknown = topic.partitions().stream()
                .filter(partition -> !isKnown(partition))
                .count();
        return unknown == 0 ? size : size + ", without " + Text.count(unknown, "unavailable partition");
    }

    private static List<Block> layout(TopicDescription topic, boolean wide) {
        var blocks = new ArrayList<Block>();
        var fields = new ArrayList<>(List.of(
                new Field("Name", topic.name()),
                new Field("Id", topic.id()),
                new Field("Partitions", String.valueOf(topic.partitions().size())),
                new Field("Replication factor", replicationFactor(topic)),
                new Field("Created", Text.time(topic.createdAtMs())),
                new Field("Size", size(topic))));
        if (topic.mirror() != null) {
            fields.add(new Field("Mirror", topic.mirror() + " (read-only until it is promoted)"));
        }
        if (Boolean.TRUE.equals(topic.restoring())) {
            fields.add(
                    new Field("Restore", "unfinished; if it was interrupted, delete the topic and restore it again"));
        }
        blocks.add(new Block.Fields(fields));
        blocks.add(PARTITIONS.grid(topic.partitions(), wide));
        var moving = topic.partitions().stream()
                .filter(partition -> partition.movingTo() != null)
                .toList();
        if (!moving.isEmpty()) {
            blocks.add(MOVING.grid(moving, wide));
        }
        var offline = topic.partitions().stream()
                .filter(partition -> partition.offline() != null)
                .toList();
        if (!offline.isEmpty()) {
            blocks.add(OFFLINE.grid(offline, wide));
        }
        var configs = topic.configs().stream()
                .filter(config -> wide || config.source() != ConfigEntry.Source.DEFAULT)
                .toList();
        if (!configs.isEmpty()) {
            blocks.add(CONFIGS.grid(configs, wide));
        }
        return blocks;
    }
}
