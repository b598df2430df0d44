package io.takhin.cli.archive;

import static io.takhin.cli.archive.Nodes.require;
import static io.takhin.cli.archive.Nodes.requireEqual;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Gives a cluster or a standalone node groups of all four kinds, for a new archive. */
record GroupContents(Node node) {

    private static final int JOBS = 8;

    /** Creates the share group and its dead-letter topic. */
    void create() throws ExecutionException, InterruptedException {
        Takhin.on(node, "topic create jobs");
        Takhin.on(node, "topic create dlq.jobs -c errors.deadletterqueue.group.enable=true");
        Takhin.on(node, "group seek workers --share --to start -t jobs");
        var configs = Map.of(
                "errors.deadletterqueue.topic.name", "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable", "true",
                "share.delivery.count.limit", "10");
        var changes = configs.entrySet().stream()
                .map(config -> new ConfigEntry(config.getKey(), config.getValue()))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        try (var admin = new Clients(node).admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), changes))
                    .all()
                    .get();
        }
    }

    /** Lets consumer groups with both protocols commit, deletes another, and finishes a round of jobs. */
    void round(int number) {
        member("billing", "classic", number).close();
        member("shipping", "consumer", number).close();
        Takhin.on(node, "group seek doomed --to start -t orders");
        Takhin.on(node, "group delete doomed");
        work(number, List.of());
    }

    /** A member that has joined, and has committed an offset in each partition. */
    KafkaConsumer<String, String> member(String group, String protocol, int offset) {
        var configs = new HashMap<String, Object>(
                Map.of("group.id", group, "group.protocol", protocol, "max.poll.interval.ms", 3_600_000));
        if (protocol.equals("classic")) {
            configs.put("session.timeout.ms", 1_800_000);
        }
        var consumer = new Clients(node).consumer(configs);
        consumer.subscribe(List.of("orders"));
        Nodes.eventually(group + " has its partitions", () -> {
            consumer.poll(Clients.POLL);
            requireEqual(3, consumer.assignment().size(), "partitions");
        });
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        consumer.assignment()
                .forEach(partition -> offsets.put(
                        partition, new OffsetAndMetadata(offset + partition.partition(), "by " + protocol)));
        consumer.commitSync(offsets);
        return consumer;
    }

    /** Writes jobs, rejects the third, releases those with these positions, and accepts the others. */
    void work(int number, List<Integer> released) {
        Takhin.on(node, "produce jobs", Contents.lines("job " + number, JOBS));
        try (var member = new Clients(node).shareConsumer("workers")) {
            member.subscribe(List.of("jobs"));
            // After a recovery, some jobs of the round before are delivered again.
            var prefix = "job " + number + " ";
            var done = new HashSet<Integer>();
            Nodes.eventually("all jobs are delivered", () -> {
                for (var job : member.poll(Duration.ofSeconds(5))) {
                    int position = job.value().startsWith(prefix) ? (int) job.offset() % JOBS : -1;
                    var other = released.contains(position) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
                    member.acknowledge(job, position == 2 ? AcknowledgeType.REJECT : other);
                    done.add(position);
                }
                require(done.contains(JOBS - 1), "delivered: " + done);
            });
            member.commitSync().values().forEach(error -> require(error.isEmpty(), "not acknowledged: " + error));
        }
        Nodes.eventually("a dead letter", () -> {
            var letters = Takhin.on(node, "consume dlq.jobs --to end");
            require(letters.contains("job " + number + " 2"), letters);
        });
    }

    /**
     * Runs a Kafka Streams application until it has counted all orders.
     *
     * @param application the command that runs it; its settings are added as NAME=VALUE
     */
    void runStreams(List<String> application) throws IOException, InterruptedException {
        var command = new ArrayList<>(application);
        new Clients(node).login().forEach((name, value) -> command.add(name + "=" + value));
        command.add("state.dir=" + Nodes.LOGS.resolve("streams-" + node.name()));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of(Nodes.LOGS.toString(), "streams.log").toFile())
                .start();
        try {
            Nodes.eventually("the orders are counted", () -> {
                var group = Takhin.json(node, "group describe totals");
                require(
                        group.get("lag").asLong() == 0
                                && group.findValues("committed").size() == 3,
                        "" + group);
            });
            process.getOutputStream().close();
            require(process.waitFor(Nodes.TIMEOUT) && process.exitValue() == 0, "the Streams application has failed");
        } finally {
            process.destroyForcibly();
        }
    }
}
