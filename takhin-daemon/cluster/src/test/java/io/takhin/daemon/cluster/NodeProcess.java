package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A node in a separate process that can be killed at any time. It produces numbered records until there is a file
 * {@code stop} in the test's directory, and records each acknowledged one.
 */
final class NodeProcess {

    static final String TOPIC = "orders";
    static final int PARTITIONS = 3;
    static final int DATA_GROUPS = 2;

    /** Whether node 1 continuously creates and deletes topics. */
    static final String CHURN = "takhin.churn";

    private final Path directory;
    private final int id;
    private final int run;
    private final RaftBackend backend;

    private NodeProcess(Path directory, int id, int run, RaftBackend backend) {
        this.directory = directory;
        this.id = id;
        this.run = run;
        this.backend = backend;
    }

    /** Arguments: the test's directory, the node's id, the number of this run, and the voters as {@code id=address}. */
    public static void main(String[] args) throws Exception {
        var voters = new TreeMap<Integer, String>();
        for (int i = 3; i < args.length; i++) {
            var parts = args[i].split("=", 2);
            voters.put(Integer.valueOf(parts[0]), parts[1]);
        }
        var directory = Path.of(args[0]);
        int id = Integer.parseInt(args[1]);
        var options = RaftFixture.options(id, directory.resolve("node-" + id), DATA_GROUPS, voters);
        var point = FaultPoint.ofThisProcess();
        var tuning = Boolean.getBoolean(CHURN) ? RaftFixture.forFaultPoints() : RaftFixture.forgetful();
        var backend = RaftFixture.open(RaftFixture.withTuning(options, tuning), new Halting(), point::in);
        Runtime.getRuntime().addShutdownHook(new Thread(backend::close));
        new NodeProcess(directory, id, Integer.parseInt(args[2]), backend).run(point);
    }

    /** Exits after a fault, like the daemon. */
    private static final class Halting implements FaultHandler {
        @Override
        public void storageFailed(String what, Throwable cause) {
            fatal(what, cause);
        }

        @Override
        public void fatal(String what, Throwable cause) {
            System.err.println("FATAL " + what);
            cause.printStackTrace();
            Runtime.getRuntime().halt(3);
        }

        @Override
        public void entrySkipped(String group, long index, Throwable cause) {
            fatal("entry " + index + " of " + group, cause);
        }

        @Override
        public void unsupported(String reason) {
            fatal(reason, new IllegalStateException(reason));
        }

        @Override
        public void restart() {
            unsupported("a recovery restarts the node");
        }

        @Override
        public void removed(String cluster) {
            fatal("removed from " + cluster, new IllegalStateException("removed"));
        }
    }

    private void run(FaultPoint point) throws Exception {
        awaitReady();
        var topic = topic();
        say("ready");
        point.arm(directory.resolve("node-" + id));
        passBy(topic);
        var churn = Thread.ofPlatform().name("takhin-test-churn").start(this::churn);
        long sent = produce(topic);
        churn.join();
        say("produced " + sent);
        RaftFixture.await("the end", Duration.ofSeconds(170), () -> Files.exists(directory.resolve("sync")));
        for (var partition : topic.partitions().toList()) {
            // After this linearizable lookup, the replica has all acknowledged records.
            RaftFixture.await(partition + " is online", Duration.ofSeconds(30), () -> lookUp(partition));
        }
        say("synced");
        RaftFixture.await("termination", Duration.ofSeconds(170), () -> false);
    }

    /** False while the replica is offline: it returns a few seconds after its disk has space again. */
    private boolean lookUp(PartitionId partition) {
        var end = backend.offsetAt(partition, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED))
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
        if (end instanceof Outcome.Rejected<?>(var rejection)
                && rejection.reason() == Rejection.Reason.STORAGE_FAILED) {
            return false;
        }
        Records.done(end);
        return true;
    }

    private void awaitReady() {
        try {
            RaftFixture.await(
                    "ready", Duration.ofSeconds(90), () -> backend.cluster().ready());
        } catch (AssertionError e) {
            throw new AssertionError("not ready: " + backend.cluster().notReadyReason(), e);
        }
    }

    private void churn() {
        try {
            if (id == 1 && Boolean.getBoolean(CHURN)) {
                new Churn(backend).run(() -> Files.exists(directory.resolve("stop")));
            }
        } catch (Exception e) {
            throw new IllegalStateException("the churn failed", e);
        }
    }

    private TopicState topic() throws Exception {
        for (int attempt = 0; attempt < 60; attempt++) {
            // Its records have old timestamps.
            var wanted = new NewTopic(TOPIC, PARTITIONS, 3, Map.of("retention.ms", "-1"));
            var created = backend.createTopic(wanted, ChangeOptions.DEFAULT).get(60, TimeUnit.SECONDS);
            if (created instanceof Outcome.Done<TopicState>(var topic)) {
                return topic;
            }
            var found = backend.topic(TOPIC, ChangeOptions.DEFAULT.timeout()).get(60, TimeUnit.SECONDS);
            if (found instanceof Outcome.Done<TopicState>(var topic)) {
                return topic;
            }
        }
        throw new AssertionError("no topic");
    }

    /** A producer that writes once and is then forgotten. */
    static long passer(int id, int run) {
        return 9_000_000L + 100L * id + run;
    }

    private void passBy(TopicState topic) throws Exception {
        long producer = passer(id, run);
        if (!send(topic, 0, producer, 0, producer + ":0")) {
            throw new AssertionError("not sent");
        }
    }

    /** Sends one record at a time and retries until it is acknowledged; retries are recognised as duplicates. */
    private long produce(TopicState topic) throws Exception {
        var acknowledged = directory.resolve("acknowledged-" + id + "-" + run);
        long producer = 1000L * id + run;
        int[] sequences = new int[PARTITIONS];
        long n = 0;
        while (!Files.exists(directory.resolve("stop"))) {
            int partition = (int) (n % PARTITIONS);
            var value = producer + ":" + n;
            if (!send(topic, partition, producer, sequences[partition], value)) {
                break;
            }
            sequences[partition]++;
            Files.writeString(
                    acknowledged, partition + " " + value + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            n++;
        }
        return n;
    }

    private boolean send(TopicState topic, int partition, long producer, int sequence, String value) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
        while (System.nanoTime() < deadline) {
            var batch = Records.durable(Records.idempotent(producer, 0, sequence, value));
            switch (backend.append(topic.partition(partition), batch).get(60, TimeUnit.SECONDS)) {
                case Outcome.Done<Appended> done -> {
                    return true;
                }
                case Outcome.Unknown<Appended> unknown -> {
                    // Retry.
                }
                case Outcome.Rejected<Appended>(var rejection) -> {
                    switch (rejection.reason()) {
                        case NOT_LEADER, NOT_READY, OVERLOADED, STORAGE_FULL, STORAGE_FAILED -> RaftFixture.pause();
                        default -> throw new AssertionError(rejection.toString());
                    }
                }
            }
        }
        throw new AssertionError("not acknowledged within 120 s: " + value);
    }

    private static void say(String what) {
        System.out.println(what);
        System.out.flush();
    }
}
