package io.takhin.daemon.backup;

import io.takhin.daemon.kafka.txn.TxnBatches;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link SimulatedCluster}, each of which advances by one append at a time, and whose clocks are wrong
 * by up to a day. Transactions write to several partitions and commit an offset. A copier without transactions writes
 * its output and then commits its offset. Other clients write keys and tombstones, and create and delete topics.
 */
final class SimulatedClients {

    static final String STATE = "__transaction_state";
    static final String OFFSETS = "__consumer_offsets";
    static final String PAIRS = "pairs";
    static final String INPUT = "input";
    static final String OUTPUT = "output";
    static final String KEYS = "keys";
    static final String LOSSY = "lossy";
    static final String TEMPORARY = "temporary";
    static final String COPIER = "copier";

    /**
     * The load ends after this many steps. Clients write during every request, so in a run whose copies are slower than
     * its compaction, each new copy would otherwise make the logs longer for the next one.
     */
    private static final long STEPS_MAX = 6000;

    /** All transactions by the value of their records. */
    final Map<String, Transaction> transactions = new LinkedHashMap<>();

    private final SimulatedCluster cluster;
    private final Random random;
    private final List<ArrayDeque<BooleanSupplier>> producers = List.of(new ArrayDeque<>(), new ArrayDeque<>());
    private final int[] epochs = new int[producers.size()];
    private long copied;
    private long committed;

    /** A transaction, and the step at which its commit was decided. */
    static final class Transaction {
        final Set<TopicPartition> partitions = new LinkedHashSet<>();
        long committedStep = Long.MAX_VALUE;
    }

    SimulatedClients(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        cluster.create(STATE, producers.size(), true);
        cluster.create(OFFSETS, 1, true);
        cluster.create(PAIRS, 3, false);
        cluster.create(KEYS, 1, true);
        List.of(INPUT, OUTPUT, LOSSY).forEach(name -> cluster.create(name, 1, false));
    }

    /** Lets a few clients take a step. */
    void run() {
        while (cluster.step < STEPS_MAX && random.nextInt(5) < 2) {
            cluster.step++;
            cluster.elapsedMs += random.nextInt(3);
            int choice = random.nextInt(1000);
            if (choice < 500) {
                transact(random.nextInt(producers.size()));
            } else if (choice < 750) {
                copy();
            } else if (choice < 850) {
                write(KEYS, "key " + random.nextInt(25), random.nextInt(3) == 0 ? null : "value " + cluster.step);
            } else if (choice < 960) {
                write(choice % 2 == 0 ? LOSSY : TEMPORARY, "", "value " + cluster.step);
            } else {
                administer(choice - 960);
            }
        }
    }

    private void administer(int choice) {
        if (choice < 20) {
            cluster.compact();
        } else if (choice < 26) {
            var log = cluster.log(LOSSY, 0);
            log.trim(random.nextLong(log.start, log.end + 1));
        } else if (choice < 32) {
            cluster.recover(cluster.id(LOSSY, 0), cluster.log(LOSSY, 0).end - random.nextInt(5));
        } else if (cluster.image.topic(TEMPORARY).isPresent()) {
            cluster.delete(TEMPORARY);
        } else {
            cluster.create(TEMPORARY, 1, false);
        }
    }

    private long skewedMs() {
        return cluster.nowMs() + random.nextLong(-86_400_000, 86_400_000);
    }

    private void write(String topic, String key, @Nullable String value) {
        if (cluster.image.topic(topic).isPresent()) {
            cluster.log(topic, 0).append(SimulatedLog.batch(skewedMs(), key, value));
        }
    }

    private void copy() {
        if (committed < copied) {
            committed = copied;
            write(OFFSETS, COPIER, String.valueOf(committed));
        } else if (copied < cluster.log(INPUT, 0).end) {
            write(OUTPUT, "", "copy of " + copied++);
        } else {
            write(INPUT, "", "input");
        }
    }

    private void transact(int producer) {
        var steps = producers.get(producer);
        if (steps.isEmpty()) {
            plan(producer, steps);
        }
        if (steps.getFirst().getAsBoolean()) {
            steps.removeFirst();
        }
    }

    /** Producer 0 is an old client, which keeps its epoch; producer 1 gets a new one with each decision (KIP-890). */
    private void plan(int producer, ArrayDeque<BooleanSupplier> steps) {
        var name = "transaction " + transactions.size();
        var transaction = new Transaction();
        transactions.put(name, transaction);
        transaction.partitions.add(new TopicPartition(PAIRS, random.nextInt(3)));
        transaction.partitions.add(new TopicPartition(PAIRS, random.nextInt(3)));
        transaction.partitions.add(new TopicPartition(OFFSETS, 0));
        boolean commits = random.nextInt(4) > 0;
        short epoch = (short) epochs[producer];
        epochs[producer] += producer;
        short ending = (short) epochs[producer];

        steps.add(() -> state(producer, epoch, TransactionState.ONGOING, transaction.partitions));
        transaction.partitions.forEach(partition -> steps.add(() -> append(
                partition,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer, epoch, 0, SimulatedLog.record(skewedMs(), name, name)))));
        steps.add(() -> {
            var decision = commits ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
            boolean written = state(producer, ending, decision, transaction.partitions);
            transaction.committedStep = written && commits ? cluster.step : Long.MAX_VALUE;
            return written;
        });
        var marker = new EndTransactionMarker(commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
        transaction.partitions.forEach(partition -> steps.add(
                () -> append(partition, MemoryRecords.withEndTransactionMarker(skewedMs(), producer, ending, marker))));
        var completed = commits ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
        steps.add(() -> state(producer, ending, completed, Set.of()));
    }

    private boolean append(TopicPartition partition, MemoryRecords batch) {
        cluster.log(partition.topic(), partition.partition()).append(batch.buffer());
        return true;
    }

    private boolean state(int producer, short epoch, TransactionState state, Set<TopicPartition> partitions) {
        if (cluster.isHeld()) {
            return false;
        }
        cluster.log(STATE, producer).append(TxnBatches.state(producer, epoch, state, partitions, skewedMs()));
        return true;
    }
}
