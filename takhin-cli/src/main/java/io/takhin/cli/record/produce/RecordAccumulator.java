package io.takhin.cli.record.produce;

import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Distributes records to batches and passes finished batches to the sender through a bounded queue. The lock guards the
 * open batches: the reader holds it while it has records, the sender takes it to finish batches that have waited long
 * enough.
 */
final class RecordAccumulator {

    private static final int QUEUE_BATCHES = 16;
    private static final int TOPICS_MAX = 100;

    /** Maximum total size of the open batches of all topics. */
    private static final long OPEN_BYTES_MAX = 32L << 20;

    /**
     * Defaults and overrides for the fields of records.
     *
     * @param topic topic for all records, overriding their own
     * @param keepPartition whether to use a record's own partition
     * @param keepNoTimestamp whether a negative timestamp is kept instead of replaced with the current time
     * @param allowExpired whether a record may be older than the retention of its topic
     * @param key default key
     * @param headers headers added to each record
     */
    record Defaults(
            Optional<String> topic,
            Optional<Integer> partition,
            boolean keepPartition,
            boolean keepNoTimestamp,
            boolean allowExpired,
            Optional<byte[]> key,
            List<Map.Entry<byte[], byte[]>> headers) {}

    private final AdminClient client;
    private final DeliverySettings delivery;
    private final Defaults defaults;
    private final Tally tally;
    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final BlockingQueue<PendingBatch> queue = new ArrayBlockingQueue<>(QUEUE_BATCHES);
    private final Map<String, OpenBatches> topics = new LinkedHashMap<>();
    private final List<TopicWriter> writers = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;
    private @Nullable OpenBatches only;
    private @Nullable List<PendingBatch> collected;
    private long nowMs;

    RecordAccumulator(
            AdminClient client, DeliverySettings delivery, Defaults defaults, Tally tally, InstantSource clock) {
        this.client = client;
        this.delivery = delivery;
        this.defaults = defaults;
        this.tally = tally;
        this.clock = clock;
    }

    /** Opens the topic, if there is a single one, so that a missing topic is reported before input is read. */
    void open() throws InterruptedException {
        lock.lock();
        try {
            if (defaults.topic().isPresent()) {
                only = topic(defaults.topic().get());
            }
        } finally {
            lock.unlock();
        }
    }

    void lock() throws InterruptedException {
        lock.lockInterruptibly();
    }

    void unlock() {
        lock.unlock();
    }

    /** Updates the timestamp for the following records. */
    void now() {
        nowMs = clock.millis();
    }

    void skipped() {
        tally.countSkipped();
    }

    /**
     * Adds a record; the caller holds the lock.
     *
     * @param at position of the record, for the error
     * @throws BadRecordException if the topic can't take the record
     */
    void accept(MutableRecord record, int at) throws InterruptedException {
        var batches = only != null ? only : topicOf(record, at);
        if (!defaults.keepPartition()) {
            record.partition(defaults.partition().orElse((int) MutableRecord.UNSET));
        }
        if (defaults.key().isPresent() && record.key().isNull()) {
            record.key().set(defaults.key().get());
        }
        for (var header : defaults.headers()) {
            int index = record.addHeader();
            record.headerName(index).set(header.getKey());
            record.headerValue(index).set(header.getValue());
        }
        var problem = batches.problem(record);
        if (problem.isEmpty() && record.timestampMs() >= 0 && !defaults.allowExpired()) {
            problem = batches.expiry(nowMs - record.timestampMs());
        }
        if (!problem.isEmpty()) {
            throw new BadRecordException(at, problem);
        }
        tally.countRead();
        batches.append(record, record.timestampMs() >= 0 || defaults.keepNoTimestamp() ? record.timestampMs() : nowMs);
        if (batches.bytes() > OPEN_BYTES_MAX / topics.size()) {
            batches.finishAll();
        }
    }

    /** Returns the next finished batch, null after the timeout. */
    @Nullable
    PendingBatch poll(long ns) throws InterruptedException {
        return queue.poll(ns, TimeUnit.NANOSECONDS);
    }

    /** Rejects further records. */
    void stop() {
        stopped = true;
    }

    /** Whether further records are rejected. */
    boolean isStopped() {
        return stopped;
    }

    /** Finishes the open batches and returns them. Returns none if the reader holds the lock, or batches are queued. */
    List<PendingBatch> takeOpen() throws InterruptedException {
        if (!lock.tryLock()) {
            return List.of();
        }
        try {
            if (!queue.isEmpty()) {
                return List.of(); // queued batches go first
            }
            var taken = new ArrayList<PendingBatch>();
            collected = taken;
            finishAll();
            return taken;
        } finally {
            collected = null;
            lock.unlock();
        }
    }

    private void put(PendingBatch batch) throws InterruptedException {
        if (collected != null) {
            collected.add(batch);
        } else {
            queue.put(batch);
        }
    }

    /** Finishes all batches; the caller holds the lock. */
    void finishAll() throws InterruptedException {
        for (var batches : topics.values()) {
            batches.finishAll();
        }
    }

    /** All topics written to so far. */
    List<TopicWriter> writers() {
        return List.copyOf(writers);
    }

    private OpenBatches topicOf(MutableRecord record, int at) throws InterruptedException {
        if (record.topic().size() == 0) {
            throw new BadRecordException(at, "no topic: name one on the command line, or in each record");
        }
        return topic(record.topic().text());
    }

    private OpenBatches topic(String name) throws InterruptedException {
        var known = topics.get(name);
        if (known != null) {
            return known;
        }
        if (topics.size() == TOPICS_MAX) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "more than " + TOPICS_MAX + " topics in one input; split it over several commands");
        }
        var writer = new TopicWriter(client, name, delivery, tally);
        writers.add(writer);
        var batches = new OpenBatches(writer, name, delivery, this::put);
        // The memory limit is divided among the topics, so the new topic lowers the share of the others.
        finishAll();
        topics.put(name, batches);
        return batches;
    }
}
