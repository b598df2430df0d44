package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.memory.StateLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/**
 * Compares {@link DataMachine} and {@link ProducerMemory} with a model, in a random history of pipelined batches with
 * arbitrary timestamps, lost replies, transactions, leaders with wrong clocks, snapshots and handovers. The invariants:
 *
 * <ol>
 *   <li>A producer is forgotten only without an open transaction, and only after the expiry or, under memory pressure,
 *       15 minutes after its last append, by the leader's clock.
 *   <li>A remembered producer is never delayed, and none of its batches is appended twice. A forgotten one may continue
 *       with any sequence number.
 *   <li>No batch is proposed ahead of a delayed one.
 *   <li>Older producers don't keep the memory full, and every delayed batch is appended in the end.
 * </ol>
 */
class ProducerModelTest {
    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final long IDLE_MS = 15 * 60_000;
    private static final Duration EXPIRY = Duration.ofHours(2);
    private static final int BYTES_MAX = 2000;
    private static final PartitionId PARTITION = topic(0).partition(0);

    private enum Event {
        APPENDED,
        DUPLICATE,
        DELAYED,
        KEPT_IN_ORDER,
        EXPIRED,
        FORGOTTEN_EARLY,
        RETURNED
    }

    /** A producer, and what the model knows about it. Each of its batches has one record. */
    private static final class Client {
        long id;
        boolean transactional;
        int acknowledged;
        int proposed;
        int firstRemembered;
        int next;
        long lastAppendMs;
        boolean open;
    }

    private record Batch(Client client, int sequence, ByteBuffer bytes) {}

    private final Random random = new Random(SEED);
    private final List<Client> clients = new ArrayList<>();
    private final Map<Long, Client> remembered = new TreeMap<>();
    private final Queue<Batch> uncommitted = new ArrayDeque<>();
    private final Map<Event, Integer> events = new EnumMap<>(Event.class);
    private final StateLimit limit = new StateLimit("producer-state", BYTES_MAX);
    private DataGroupImage image = empty(0).with(topic(0), 1);
    private long elapsedMs;
    private long clockErrorMs;
    private ProducerMemory memory = memory();

    @Test
    void producersAreRememberedAndDelayedAsInTheModel() {
        System.out.println("ProducerModelTest: -Dtakhin.seed=" + SEED);

        // When
        for (int round = 0; round < 4000; round++) {
            sendPipelined(someClient());
            if (random.nextBoolean()) {
                commitProposed();
                disturb();
            }
        }
        commitProposed();
        clients.stream().filter(client -> client.open).forEach(this::endTransaction);

        // Then
        for (var client : clients) {
            elapsedMs += EXPIRY.toMillis() * 2;
            maintain();
            assertTrue(send(client, client.acknowledged));
            commitProposed();
            endTransaction(client);
        }
        assertEquals(EnumSet.allOf(Event.class), events.keySet());
        System.out.println(events);
    }

    private Client someClient() {
        if (!clients.isEmpty() && random.nextInt(3) > 0) {
            int among = random.nextBoolean() ? clients.size() : Math.min(20, clients.size());
            return clients.get(clients.size() - 1 - random.nextInt(among));
        }
        var client = new Client();
        client.id = clients.size();
        client.transactional = random.nextInt(10) == 0;
        clients.add(client);
        return client;
    }

    /** Sends up to five batches, while the memory may fill or be freed between any two of them. */
    private void sendPipelined(Client client) {
        if (uncommitted.stream().anyMatch(batch -> batch.client.id == client.id)) {
            commitProposed();
        }
        int first = client.acknowledged;
        for (int n = 0, count = random.nextInt(1, 6); n < count; n++) {
            boolean follows = uncommitted.stream().anyMatch(batch -> batch.client.id == client.id);
            assertTrue(send(client, first + n) || !follows, "a batch is delayed after its producer was admitted");
            elapsedMs += random.nextInt(2000);
            if (random.nextInt(10) == 0) {
                commitProposed();
                maintain();
            } else if (random.nextBoolean() && !uncommitted.isEmpty()) {
                commit(uncommitted.remove());
            }
        }
    }

    private boolean send(Client client, int sequence) {
        var record = new SimpleRecord(random.nextLong(2 * nowMs()), new byte[1]);
        var records = client.transactional
                ? MemoryRecords.withTransactionalRecords(Compression.NONE, client.id, (short) 0, sequence, record)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, client.id, (short) 0, sequence, record);
        if (memory.refusal(image, PARTITION, records.buffer()).isPresent()) {
            assertFalse(remembered.containsKey(client.id), "a remembered producer is delayed");
            count(usesMoreThan(80) ? Event.DELAYED : Event.KEPT_IN_ORDER);
            return false;
        }
        assertTrue(sequence <= client.proposed, "a batch has overtaken a delayed one");
        client.proposed = Math.max(client.proposed, sequence + 1);
        uncommitted.add(new Batch(client, sequence, records.buffer()));
        return true;
    }

    private void commitProposed() {
        while (!uncommitted.isEmpty()) {
            commit(uncommitted.remove());
        }
    }

    private void commit(Batch batch) {
        var client = batch.client;
        if (remembered.put(client.id, client) == null) {
            client.firstRemembered = batch.sequence;
            client.next = batch.sequence;
            if (batch.sequence > 0) {
                count(Event.RETURNED);
            }
        }
        var outcome = append(AppendOrigin.CLIENT, batch.bytes);
        if (batch.sequence < client.firstRemembered) {
            assertEquals(
                    Reason.OUT_OF_ORDER_SEQUENCE,
                    ((Outcome.Rejected<Appended>) outcome).rejection().reason());
        } else if (batch.sequence < client.next) {
            assertTrue(
                    outcome instanceof Outcome.Rejected<Appended>(var rejection)
                            ? rejection.reason() == Reason.DUPLICATE_SEQUENCE
                            : ((Outcome.Done<Appended>) outcome).value().duplicate());
            count(Event.DUPLICATE);
        } else {
            assertFalse(((Outcome.Done<Appended>) outcome).value().duplicate());
            client.next++;
            client.lastAppendMs = nowMs();
            client.open = client.transactional;
            count(Event.APPENDED);
        }
        boolean replyLost = random.nextInt(8) == 0;
        if (!replyLost && batch.sequence == client.acknowledged) {
            client.acknowledged++;
        }
    }

    private void endTransaction(Client client) {
        var marker = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
        append(
                AppendOrigin.COORDINATOR,
                MemoryRecords.withEndTransactionMarker(0, client.id, (short) 0, marker)
                        .buffer());
        client.open = false;
        client.lastAppendMs = nowMs();
    }

    private void disturb() {
        switch (random.nextInt(200)) {
            case 0 -> elapsedMs += random.nextLong(2 * EXPIRY.toMillis());
            case 1, 2 -> {
                // A node with another clock installs a snapshot and becomes the leader.
                clockErrorMs = random.nextBoolean() ? 0 : random.nextLong(-3 * IDLE_MS, 3 * IDLE_MS);
                image = StoredForms.reloaded(image);
                memory = memory();
            }
            case 3 -> {
                var released =
                        DataSnapshot.partitions(image, List.of(PARTITION)).getFirst();
                image = empty(image.group() + 1);
                apply(new DataCommand.Adopt(
                        List.of(new DataSnapshot.Topic(topic(image.group()), 1, released.partitions()))));
            }
            default ->
                remembered.values().stream()
                        .filter(client -> client.open && random.nextInt(100) == 0)
                        .forEach(this::endTransaction);
        }
        assertEquals(remembered.keySet(), ids());
    }

    private void maintain() {
        ProducerExpiry.expired(image, EXPIRY, nowMs()).ifPresent(this::apply);
        if (remembered.values().removeIf(client -> isIdle(client, EXPIRY.toMillis()))) {
            count(Event.EXPIRED);
        }
        assertEquals(remembered.keySet(), ids());

        boolean pressure = usesMoreThan(65);
        // As on a standalone node, or as the leader of a data group.
        var relief = random.nextBoolean() ? memory.relief(nowMs()) : memory.relief(image, nowMs());
        relief.forEach(this::apply);
        var kept = ids();
        if (remembered.values().removeIf(client -> pressure && isIdle(client, IDLE_MS) && !kept.contains(client.id))) {
            count(Event.FORGOTTEN_EARLY);
        }
        assertEquals(remembered.keySet(), kept, "a producer was forgotten too early");
        long idle = remembered.values().stream()
                .filter(client -> isIdle(client, IDLE_MS))
                .count();
        assertFalse(usesMoreThan(65) && idle > 1, "idle producers keep the memory full");
    }

    private boolean isIdle(Client client, long forMs) {
        return !client.open && nowMs() - client.lastAppendMs > forMs;
    }

    private Outcome<Appended> append(AppendOrigin origin, ByteBuffer batch) {
        var entry = new AppendEntry(nowMs(), List.of(new AppendEntry.Item(PARTITION, origin, batch)));
        var applied = DataMachine.append(image, 1, entry);
        image = applied.image();
        return ((DataMachine.Reply.Appends) applied.reply()).outcomes().getFirst();
    }

    private void apply(DataCommand command) {
        var applied = DataMachine.apply(image, 1, 1, StoredForms.entry(command));
        assertNull(applied.fault());
        image = applied.image();
        if (command instanceof DataCommand.ShrinkProducers) {
            remembered
                    .values()
                    .forEach(client -> client.lastAppendMs = Math.min(client.lastAppendMs, nowMs() + IDLE_MS));
        }
    }

    private Set<Long> ids() {
        return Set.copyOf(image.producers(PARTITION).byId().keySet());
    }

    private boolean usesMoreThan(int percent) {
        return limit.usage().usedBytes() > BYTES_MAX / 100L * percent;
    }

    private long nowMs() {
        return 1_800_000_000_000L + elapsedMs + clockErrorMs;
    }

    private void count(Event event) {
        events.merge(event, 1, Integer::sum);
    }

    private ProducerMemory memory() {
        return new ProducerMemory(limit, () -> List.of(image), () -> elapsedMs * 1_000_000);
    }

    private static DataGroupImage empty(int group) {
        return DataGroupImage.empty(group).at(FeatureLevel.NEWEST);
    }

    private static TopicState topic(int group) {
        return new TopicState(new TopicId(1, 2), "orders", List.of(group), 1, new TreeMap<>(), 5, null);
    }
}
