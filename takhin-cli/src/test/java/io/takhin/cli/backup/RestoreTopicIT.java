package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deleted topic comes back with its offsets and the positions of its consumer groups. */
@Tag("long")
class RestoreTopicIT {

    private static final TopicPartition FIRST = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @AfterEach
    void stop() {
        daemons.close();
    }

    private String run(String line) {
        var cli = cli(daemons, 1).in("a\nb\nc\n");
        assertEquals(ExitCode.OK, cli.run(line.split(" ", -1)), cli::err);
        return cli.out();
    }

    private List<String> committed(String topic) {
        return run("consume " + topic + " --to end -f %p@%o=%v\\n")
                .lines()
                .sorted()
                .toList();
    }

    @Test
    void aDeletionWarnsIfItsRestorePointIsNotStored() throws Exception {
        // Given
        var store = directory.resolve("backup");
        daemons.environment(Map.of("TAKHIN_BACKUP_URL", store.toUri().toString()));
        daemons.startVoters(directory, 1);
        run("topic create orders --partitions 1");
        run("produce orders");
        run("topic create refunds");

        // Then
        assertWarns("trim of topic orders", "topic trim orders --to end --yes");
        assertWarns("change of the retention of topic orders", "topic alter orders -c retention.ms=1000 --yes");
        assertWarns("change of the default retention", "topic set-defaults -c retention.ms=86400000 --yes");
        assertWarns("deletion of topic orders", "topic delete orders --yes");
        assertWarns("deletion of topic refunds", "apply -f - --prune --yes");
    }

    private void assertWarns(String change, String command) {
        var cli = cli(daemons, 1).in("topics: []");
        assertEquals(ExitCode.OK, cli.run(command.split(" ", -1)), cli::err);
        assertTrue(cli.err().contains("warning: no restore point was stored before the " + change), cli.err());
    }

    @Test
    void aRunAfterAnInterruptedOneRestoresTheWholeTopic() throws Exception {
        // Given a deleted topic, and what an interrupted restore of it has left, which was deleted as well
        var store = Files.createDirectory(directory.resolve("backup"));
        daemons.environment(Map.of("TAKHIN_BACKUP_URL", store.toUri().toString()));
        daemons.startVoters(directory, 1);
        run("topic create orders --partitions 1");
        run("produce orders");
        run("topic delete orders --yes");
        try (var client = daemons.client(1)) {
            client.call(
                    AdminMethods.RESTORE_BEGIN,
                    new TopicRestore.Begin("orders", 1, Map.of(), false),
                    Duration.ofMinutes(1));
        }
        assertTrue(run("topic describe orders").contains("unfinished"));
        run("topic delete orders --yes");

        // When
        run("backup restore-topic " + store + " orders");

        // Then
        assertEquals(List.of("0@0=a", "0@1=b", "0@2=c"), committed("orders"));
        assertFalse(run("topic describe orders").contains("unfinished"));
    }

    @Test
    void isRefusedWhileAConsumerGroupOfTheTopicHasMembers() throws Exception {
        // Given a consumer group that has read a deleted topic, and still runs
        daemons.startVoters(directory, 1);
        var backup = directory.resolve("backup");
        var restore = "backup restore-topic " + backup + " orders";
        run("topic create orders --partitions 1");
        run("produce orders");
        var configs = Map.<String, Object>of(
                "bootstrap.servers",
                daemons.kafka(1),
                "group.id",
                "billing",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "allow.auto.create.topics",
                false);
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            assertFalse(consumer.poll(Duration.ofMinutes(2)).isEmpty());
            consumer.commitSync(Map.of(FIRST, new OffsetAndMetadata(2)));
            run("backup create " + backup);
            run("topic delete orders --yes");

            for (var options : List.of(" --dry-run", "")) {
                // When
                var cli = cli(daemons, 1);
                var code = cli.run((restore + options).split(" ", -1));

                // Then
                assertEquals(ExitCode.REFUSED, code, cli::err);
                assertTrue(cli.err().contains("records of topic orders: billing"), cli.err());
            }
            assertFalse(run("topic list").contains("orders"));
            run(restore + " --as copy");
            run(restore + " --force --dry-run");
        }

        // When it has stopped
        run(restore);

        // Then
        assertTrue(run("group lag billing").matches("(?s).*orders +0 +2 +3 +1.*"));
    }

    @Test
    @SuppressWarnings("removal") // The commits need no member.
    void keepsOffsetsAndPositionsAndAbortsWhatWasOpen() throws Exception {
        // Given a partition with transactions that starts inside a batch, an emptied one, and an unused one
        daemons.startVoters(directory, 1);
        var backup = directory.resolve("backup");
        run("topic create orders --partitions 3");
        run("produce orders -p 0");
        run("produce orders -p 1");
        run("topic trim orders -p 0 --to 1 --yes");
        run("topic trim orders -p 1 --to end --yes");
        var configs = Map.<String, Object>of(
                "bootstrap.servers", daemons.kafka(1), "transactional.id", "t", "transaction.timeout.ms", 600_000);
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (var outcome : List.of("committed", "aborted", "open")) {
                producer.beginTransaction();
                long offset = producer.send(new ProducerRecord<>("orders", 0, null, outcome))
                        .get()
                        .offset();
                producer.sendOffsetsToTransaction(
                        Map.of(FIRST, new OffsetAndMetadata(offset, outcome)), new ConsumerGroupMetadata("billing"));
                switch (outcome) {
                    case "committed" -> producer.commitTransaction();
                    case "aborted" -> producer.abortTransaction();
                    default -> run("backup create " + backup);
                }
            }
            producer.abortTransaction();
        }
        run("topic delete orders --yes");

        // When
        for (var options : List.of("", " --as renumbered --new-offsets")) {
            var cli = cli(daemons, 1);
            assertEquals(
                    ExitCode.OK,
                    cli.run(("backup restore-topic " + backup + " orders" + options).split(" ", -1)),
                    cli::err);
            assertTrue(cli.err().contains("have committed them since: partition 0 from offset 7\n"), cli.err());
        }
        run("produce orders -p 0");
        run("produce orders -p 1");

        // Then
        assertEquals(
                List.of("0@10=b", "0@11=c", "0@1=b", "0@2=c", "0@3=committed", "0@9=a", "1@3=a", "1@4=b", "1@5=c"),
                committed("orders"));
        assertEquals(List.of("0@0=b", "0@1=c", "0@2=committed"), committed("renumbered"));
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(1)))) {
            assertEquals(
                    Map.of(FIRST, new OffsetAndMetadata(3, "committed")),
                    admin.listConsumerGroupOffsets("billing")
                            .partitionsToOffsetAndMetadata()
                            .get());
        }
    }
}
