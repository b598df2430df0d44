package io.takhin.cli.record.produce;

import io.takhin.common.Pause;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of one topic exactly once and in order per partition: after a lost connection, batches in flight
 * are sent again with the same producer id and sequence, which the log uses to drop duplicates.
 *
 * <p>Opened by the reader's thread, then used only by the sender's thread.
 */
final class TopicWriter implements AutoCloseable {

    private static final long BACKOFF_FIRST_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(1);

    private static final AdminError DISCONNECTED = AdminError.of(ErrorCode.UNREACHABLE, "the connection was lost");

    private final AdminClient client;
    private final String topic;
    private final DeliverySettings delivery;
    private final InFlight inFlight;
    private final ProduceMessage.Opened opened;
    private @Nullable ProduceStream stream;

    /** Opens a stream to the topic. */
    TopicWriter(AdminClient client, String topic, DeliverySettings delivery, Tally tally) {
        this.client = client;
        this.topic = topic;
        this.delivery = delivery;
        this.inFlight = new InFlight(tally);
        var first = open(null, System.nanoTime());
        this.stream = first;
        this.opened = first.opened();
    }

    String topic() {
        return topic;
    }

    /** The server's first message. */
    ProduceMessage.Opened opened() {
        return opened;
    }

    /** The number of partitions, which can grow. Thread-safe. */
    int partitions() {
        return inFlight.partitions();
    }

    /** Sends a batch, after waiting for space in the window. */
    void send(PendingBatch batch) throws InterruptedException {
        while (!inFlight.hasRoom(batch.partition())) {
            awaitProgress();
        }
        checkOn();
        inFlight.add(batch);
        try {
            if (stream != null) {
                stream.send(batch.ticket(), batch.partition(), ByteBuffer.wrap(batch.bytes()));
                return;
            }
        } catch (TakhinException e) {
            recover(e.error());
            return;
        }
        throw new IllegalStateException("the writer is closed");
    }

    /** Waits until the outcome of every batch is known, reconnecting as needed. */
    void awaitAll() throws InterruptedException {
        while (!inFlight.isEmpty()) {
            awaitProgress();
        }
        checkRefusal();
    }

    /** Checks the stream when there is nothing to send, and resumes a reconnect that was interrupted. */
    void checkOn() throws InterruptedException {
        checkRefusal();
        var interruption = inFlight.takeInterruption();
        if (interruption.isPresent() || stream == null) {
            recover(interruption.orElse(DISCONNECTED));
        }
    }

    /** Whether no batch is in flight. */
    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /** Waits for batches in flight for a limited time, then counts the outcome of the remaining ones as unknown. */
    void settle(Duration time) throws InterruptedException {
        long endNs = System.nanoTime() + time.toNanos();
        for (long leftNs = time.toNanos(); leftNs > 0 && !inFlight.isEmpty(); leftNs = endNs - System.nanoTime()) {
            if (stream == null || inFlight.takeInterruption().isPresent()) {
                break;
            }
            inFlight.awaitChange(leftNs);
        }
        inFlight.abandon();
    }

    /** Closes the stream and stops waiting for the batches in flight. */
    @Override
    public void close() {
        disconnect();
        inFlight.abandon();
    }

    private void disconnect() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }

    private void awaitProgress() throws InterruptedException {
        checkOn();
        long leftNs = delivery.leftNs(inFlight.progressNs());
        if (leftNs <= 0) {
            throw unknown("timed out waiting for an acknowledgement of topic " + topic
                    + ", which may lack a leader (see takhin health)");
        }
        inFlight.awaitChange(leftNs);
    }

    private void checkRefusal() {
        var refusal = inFlight.refusal();
        if (refusal.isPresent()) {
            throw new TakhinException(refusal.get());
        }
    }

    /** Reconnects and retries the batches in flight, until that succeeds or the timeout expires. */
    private void recover(AdminError first) throws InterruptedException {
        var cause = first;
        long sinceNs = System.nanoTime();
        long backoffNs = BACKOFF_FIRST_NS;
        while (true) {
            disconnect();
            long leftNs = delivery.leftNs(sinceNs);
            if (leftNs <= backoffNs) {
                throw unknown(cause.message());
            }
            Pause.of(Duration.ofNanos(backoffNs));
            backoffNs = Math.min(backoffNs * 2, BACKOFF_MAX_NS);
            try {
                resend(open(opened.producerId(), sinceNs));
                return;
            } catch (TakhinException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (!e.error().retryable() && e.error().applied() != Applied.UNKNOWN) {
                    throw e;
                }
                cause = e.error();
            }
        }
    }

    private void resend(ProduceStream next) {
        stream = next;
        if (next.opened().producerId() != opened.producerId()
                || next.opened().producerEpoch() != opened.producerEpoch()) {
            throw unknown("the connection was lost and the cluster no longer knows this producer");
        }
        for (var batch : inFlight.again()) {
            next.send(batch.ticket(), batch.partition(), ByteBuffer.wrap(batch.bytes()));
        }
    }

    private ProduceStream open(@Nullable Long producerId, long sinceNs) {
        var timeout = Duration.ofNanos(Math.max(1, delivery.leftNs(sinceNs)));
        var next = client.produce(new ProduceOpen(topic, delivery.durable(), producerId), inFlight.listen(), timeout);
        inFlight.reported(next.opened().partitions());
        return next;
    }

    private TakhinException unknown(String message) {
        var applied = inFlight.isEmpty() ? Applied.NO : Applied.UNKNOWN;
        inFlight.abandon();
        // Include the first reason for a retry: the last attempt had little time, so its failure alone can mislead.
        var earlier = inFlight.retried().map(AdminError::message).filter(text -> !text.equals(message));
        return new TakhinException(new AdminError(
                ErrorCode.DEADLINE,
                earlier.map(text -> text + "; the last attempt: ").orElse("") + message,
                false,
                applied,
                "check which records were written: takhin consume " + topic + " --from -10 --to end"));
    }
}
