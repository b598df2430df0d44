package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.kafka.txn.RestoredTransactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;

/** What a restore of a restore point yields, and its comparison with what the simulated cluster had at the cut. */
final class RestoredState {

    private final RestorePoint point;
    private final Map<TopicPartition, List<ByteBuffer>> batches = new HashMap<>();

    /** Reads everything, and ends the open transactions as a restore does. */
    RestoredState(BackupReader reader, RestorePoint point) throws IOException {
        this.point = point;
        var transactions = new RestoredTransactions();
        try (var input = new BackupInput(reader, point, point.metadata().topics(), false)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                var all = read.get().batches();
                int partition = read.get().partition().partition();
                transactions.add(read.get().topic(), partition, all);
                for (int at = all.position(); at < all.limit(); at += (int) BatchFormat.sizeAt(all, at)) {
                    of(read.get().topic(), partition).add(all.slice(at, (int) BatchFormat.sizeAt(all, at)));
                }
            }
        }
        transactions.end((topic, partition, batch) -> of(topic, partition).add(batch.putLong(0, Long.MAX_VALUE)), 0);
    }

    private List<ByteBuffer> of(String topic, int partition) {
        return batches.computeIfAbsent(new TopicPartition(topic, partition), _ -> new ArrayList<>());
    }

    /** The values of a partition, without regard to transactions. */
    List<String> values(String topic, int partition) {
        return of(topic, partition).stream()
                .map(batch -> text(SimulatedLog.only(batch).value()))
                .toList();
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    /** Fails unless this is a state that the cluster had during the cut, with its transactions whole. */
    void check(SimulatedCluster cluster, SimulatedClients clients) {
        var window = cluster.windows.get((int) point.facts().term());
        var names = point.metadata().names();
        window.from().partitions().keySet().stream()
                .filter(window.to().partitions()::containsKey)
                .forEach(id -> assertTrue(names.containsKey(id.topicId()), "a topic is missing"));
        for (var topic : point.metadata().topics()) {
            RestorePoint.partitionsOf(topic).forEach(id -> check(topic, id, window));
        }
        checkTransactions(clients, window);
        long committed =
                Long.parseLong(latest(of(SimulatedClients.OFFSETS, 0)).getOrDefault(SimulatedClients.COPIER, "0"));
        assertTrue(committed <= of(SimulatedClients.INPUT, 0).size(), "an offset is beyond its partition's end");
        assertTrue(committed <= of(SimulatedClients.OUTPUT, 0).size(), "the output before an offset is missing");
    }

    private void check(TopicDefinition topic, PartitionId id, SimulatedCluster.Window window) {
        var before = window.from().partitions().get(id);
        var after = window.to().partitions().get(id);
        @SuppressWarnings("ReferenceEquality") // a log that loses records gets another list
        boolean replaced = before == null || after == null || before.history() != after.history();
        if (replaced) {
            // It was created, deleted or recovered during the cut, so either state would be right.
            return;
        }
        var name = topic.name() + "-" + id.partition();
        var stored = point.partition(id);
        assertTrue(before.end() <= stored.end() && stored.end() <= after.end(), name + " has a wrong end");
        assertTrue(before.start() <= stored.start() && stored.start() <= after.start(), name + " has a wrong start");
        var expected = after.history().subList((int) stored.start(), (int) stored.end());
        var found = of(topic.name(), id.partition()).stream()
                .filter(batch -> batch.getLong(0) != Long.MAX_VALUE)
                .toList();
        if (topic.configs().isEmpty()) {
            assertTrue(expected.equals(found), name + " has other records");
        } else {
            assertEquals(latest(expected), latest(found), name + " has other values for its keys");
        }
    }

    /** The newest value of each key. */
    private static Map<String, String> latest(List<ByteBuffer> log) {
        var values = new TreeMap<String, String>();
        for (var batch : log) {
            if ((batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) == 0) {
                var record = SimulatedLog.only(batch);
                values.compute(text(record.key()), (_, _) -> record.hasValue() ? text(record.value()) : null);
            }
        }
        return values;
    }

    private void checkTransactions(SimulatedClients clients, SimulatedCluster.Window window) {
        var visible = new HashMap<String, Set<TopicPartition>>();
        batches.forEach((partition, log) -> {
            var open = new HashMap<Long, List<String>>();
            for (var batch : log) {
                int attributes = batch.getShort(BatchFormat.ATTRIBUTES);
                long producer = batch.getLong(BatchFormat.PRODUCER_ID);
                if ((attributes & BatchFormat.CONTROL) != 0) {
                    var ended = Objects.requireNonNullElse(open.remove(producer), List.<String>of());
                    if (ControlRecordType.parse(SimulatedLog.only(batch).key()) == ControlRecordType.COMMIT) {
                        ended.forEach(name -> visible.computeIfAbsent(name, _ -> new HashSet<>())
                                .add(partition));
                    }
                } else if ((attributes & BatchFormat.TRANSACTIONAL) != 0) {
                    open.computeIfAbsent(producer, _ -> new ArrayList<>())
                            .add(text(SimulatedLog.only(batch).value()));
                }
            }
            assertEquals(Map.of(), open, "transactions are open");
        });
        clients.transactions.forEach((name, transaction) -> {
            if (visible.containsKey(name)) {
                assertEquals(transaction.partitions, visible.get(name), name + " is restored in part");
                assertTrue(transaction.committedStep <= window.to().step(), name + " was not committed then");
            } else {
                assertTrue(transaction.committedStep > window.from().step(), name + " is missing");
            }
        });
    }
}
