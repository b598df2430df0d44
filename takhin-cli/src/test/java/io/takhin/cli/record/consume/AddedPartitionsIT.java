package io.takhin.cli.record.consume;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.Pause;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No kind of reader skips the partitions or records that are added after it has begun, and produce uses them. */
@Tag("soak")
class AddedPartitionsIT {

    private static final ProcessCluster DAEMONS = new ProcessCluster(CliNodes.SERVE);

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        // A member of a share group gets an added partition with a heartbeat.
        DAEMONS.environment(
                Map.of("TAKHIN_GROUPS_HEARTBEAT_INTERVAL", "1s", "TAKHIN_GROUPS_ASSIGNMENT_INTERVAL", "0s"));
        DAEMONS.startVoters(directory, 1);
    }

    @AfterAll
    static void stop() {
        DAEMONS.close();
    }

    @ParameterizedTest
    @CsvSource({"plain, --from=start", "searched, --grep=x", "grouped, --group=g", "shared, --share=s"})
    void aRunningCommandReadsThem(String topic, String option) throws Exception {
        // Given
        run("topic", "create", topic, "-p", "1");
        write(topic, 0);
        var out = new ByteArrayOutputStream();
        var reader = cli(DAEMONS, 1).withRealTimeouts().writingTo(out);
        var ended = CompletableFuture.supplyAsync(
                () -> reader.run("consume", topic, option, "-n", "2", "--timeout", "2m"), Thread::startVirtualThread);
        DAEMONS.await("the first record", () -> out.size() > 0 || ended.isDone());

        // When
        addPartitionWithRecord(topic);

        // Then
        assertEquals(ExitCode.OK, ended.get(), reader::err);
        assertEquals("x0\nx1\n", out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void aGroupThatBeganAtTheEndReadsThem() throws Exception {
        // Given
        run("topic", "create", "late", "-p", "1");
        write("late", 0);
        assertEquals("", run("consume", "late", "--group", "late", "--from", "end", "--idle", "1s"));

        // When
        addPartitionWithRecord("late");

        // Then
        assertEquals("x1\n", run("consume", "late", "--group", "late", "--from", "end", "--idle", "1s"));
    }

    @Test
    void theEndIsThatOfTheStartAlsoIfTheJoinIsSlow() throws Exception {
        // Given a member that holds up the rebalance
        run("topic", "create", "slow", "-p", "1");
        run("topic", "create", "other", "-p", "1");
        var reader = cli(DAEMONS, 1).withRealTimeouts();
        Map<String, Object> member = Map.of("bootstrap.servers", DAEMONS.kafka(1), "group.id", "slow");
        CompletableFuture<ExitCode> ended;
        try (var holder = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer());
                var admin = Admin.create(settings())) {
            holder.subscribe(List.of("other"));
            DAEMONS.await(
                    "the first member",
                    () -> holder.poll(Duration.ofMillis(100)).isEmpty()
                            && !holder.assignment().isEmpty());
            ended = CompletableFuture.supplyAsync(
                    () -> reader.run("consume", "slow", "--group", "slow", "--from", "end", "--idle", "1s"),
                    Thread::startVirtualThread);
            DAEMONS.await("the second member", () -> members(admin, "slow") == 2);

            // When
            write("slow", 0);
        }

        // Then
        assertEquals(ExitCode.OK, ended.get(), reader::err);
        assertEquals("x0\n", reader.out());
    }

    @Test
    void aRunningProduceWritesToThem() throws Exception {
        // Given a record every millisecond, so that it also meets partitions that are still being opened
        run("topic", "create", "growing", "-p", "1");
        var stopped = new AtomicBoolean();
        var writer = cli(DAEMONS, 1).withRealTimeouts().in(new InputStream() {
            @Override
            public int read() {
                return stopped.get() ? -1 : '\n';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                assertDoesNotThrow(() -> Pause.of(Duration.ofMillis(1)));
                bytes[offset] = '\n';
                return stopped.get() ? -1 : 1;
            }
        });
        var ended = CompletableFuture.supplyAsync(() -> writer.run("produce", "growing"), Thread::startVirtualThread);
        try (var admin = Admin.create(settings());
                var reader = new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
            for (int count = 1; count <= 5 && !ended.isDone(); count++) {
                // When
                if (count > 1) {
                    admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(count)))
                            .all()
                            .get();
                }

                // Then
                var last = new TopicPartition("growing", count - 1);
                DAEMONS.await(
                        "a record in " + last,
                        () -> ended.isDone() || reader.endOffsets(List.of(last)).get(last) > 0);
            }
        } finally {
            stopped.set(true);
        }
        assertEquals(ExitCode.OK, ended.get(), writer::err);
    }

    private static int members(Admin admin, String group) {
        var described = admin.describeConsumerGroups(List.of(group))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        return described.values().stream()
                .mapToInt(each -> each.members().size())
                .sum();
    }

    /** Not by commands, which would replace the standard streams while the reader uses them. */
    private static void addPartitionWithRecord(String topic) throws Exception {
        try (var admin = Admin.create(settings())) {
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        write(topic, 1);
    }

    private static void write(String topic, int partition) throws Exception {
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, partition, null, "x" + partition))
                    .get();
        }
    }

    private static Map<String, Object> settings() {
        return Map.of("bootstrap.servers", DAEMONS.kafka(1));
    }

    private static String run(String... words) {
        var cli = cli(DAEMONS, 1).withRealTimeouts();
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
        return cli.out();
    }
}
