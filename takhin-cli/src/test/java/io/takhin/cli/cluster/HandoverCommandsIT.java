package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.Pause;
import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSummary;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** While data groups are split and merged, commands at any node succeed, and their answers are complete. */
@Tag("long")
class HandoverCommandsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PARTITIONS = 8;

    /** Between two requests of a reader. Without it, the readers would take most of the CPU time from the nodes. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int ROUNDS = Integer.getInteger("takhin.rounds", 2);
    private static final List<String> GROUPS =
            IntStream.range(10, 22).mapToObj(n -> "g" + n).toList();

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);
    private final Random random = new Random(SEED);
    private volatile boolean ended;

    @Test
    void splitsAndMergesAreInvisible(@TempDir Path directory) throws Exception {
        System.out.println("-Dtakhin.seed=" + SEED);
        try (daemons) {
            // Given
            daemons.startVoters(directory, 1, 2, 3);
            run("topic", "create", "orders", "-p", "" + PARTITIONS);
            run("topic", "create", "trimmed", "-p", "" + PARTITIONS);
            GROUPS.forEach(group -> run("group", "seek", group, "-t", "orders", "--to", "start"));
            startTransactionCoordinators();
            var pipe = Pipe.open();
            var produce = cli(daemons, 2).in(Channels.newInputStream(pipe.source()));
            var code = background(() -> produce.run("produce", "orders", "-f", "%k\\t%v\\n", "--timeout", "10m"));
            var lines = background(() -> write(Channels.newOutputStream(pipe.sink())));
            var readers =
                    List.of(background(this::listGroups), background(this::listTransactions), background(this::trim));

            // When
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    balance(random.nextInt(3, 6));
                    balance(1);
                }
            } finally {
                ended = true;
            }

            // Then
            assertEquals(ExitCode.OK, code.get(), produce::err);
            for (var reader : readers) {
                reader.get();
            }
            var read = run("consume", "orders", "--to", "end")
                    .lines()
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
            assertEquals(IntStream.range(0, lines.get()).boxed().toList(), read);
        }
    }

    private void balance(int dataGroups) {
        call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, false, dataGroups));
        daemons.await(
                dataGroups + " data groups",
                () -> call(AdminMethods.LEADER_SHOW, new LeaderShow.Request())
                                .groups()
                                .size()
                        == dataGroups + 1);
    }

    /** Writes slowly, so that each partition has several small batches in flight. Returns the number of lines. */
    private int write(OutputStream out) throws IOException, InterruptedException {
        int count = 0;
        try (out) {
            for (; !ended; count++) {
                out.write((count + "\t" + count + "\n").getBytes(StandardCharsets.US_ASCII));
                Pause.of(Duration.ofMillis(3));
            }
        }
        return count;
    }

    private boolean listGroups() throws InterruptedException {
        while (!ended) {
            var listed = call(AdminMethods.GROUP_LIST, new ConsumerGroupList.Request(null));
            assertEquals(
                    GROUPS,
                    listed.groups().stream().map(ConsumerGroupSummary::name).toList());
            Pause.of(PAUSE);
        }
        return true;
    }

    private boolean listTransactions() throws InterruptedException {
        while (!ended) {
            assertEquals(
                    List.of(),
                    call(AdminMethods.TRANSACTION_LIST, new TransactionList.Request())
                            .transactions());
            Pause.of(PAUSE);
        }
        return true;
    }

    private void startTransactionCoordinators() {
        Map<String, Object> settings = Map.of("bootstrap.servers", daemons.kafka(1), "transactional.id", "idle");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
        }
    }

    /** The end that a trim finds includes the record that was acknowledged just before. */
    private boolean trim() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", daemons.kafka(1));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            while (!ended) {
                int partition = random.nextInt(PARTITIONS);
                long offset = producer.send(new ProducerRecord<>("trimmed", partition, null, "x"))
                        .get()
                        .offset();
                var reply = call(
                        AdminMethods.TOPIC_TRIM,
                        new TopicTrim.Request("trimmed", List.of(partition), OffsetSpec.END, false));
                assertEquals(offset + 1, reply.partitions().getFirst().after(), reply::toString);
                Pause.of(PAUSE);
            }
        }
        return true;
    }

    private static <T> Future<T> background(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    /** Not by a command, which would replace the standard streams while the producer uses them. */
    private <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request) {
        try (var client = new HttpAdminClient(List.of(Endpoint.parse(daemons.admin(random.nextInt(1, 4)))))) {
            return client.call(method, request, TIMEOUT);
        }
    }

    private String run(String... words) {
        var cli = cli(daemons, 1);
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
        return cli.out();
    }
}
