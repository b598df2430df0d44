package io.takhin.cli.record.produce;

import io.takhin.cli.record.Progress;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;

/**
 * One run of produce: takes finished batches from the reader and sends them, on the command's thread. An incomplete
 * batch waits some milliseconds for more records, and longer while others are in flight, so that a slow input does not
 * result in many small batches.
 */
final class Production {

    private static final long LINGER_NS = Duration.ofMillis(5).toNanos();
    private static final long BUSY_LINGER_NS = Duration.ofMillis(100).toNanos();
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);
    private static final Duration FLUSH_TIME = Duration.ofSeconds(5);

    private final Input input;
    private final RecordAccumulator destination;
    private final DeliverySettings delivery;
    private final Tally tally;
    private final Progress progress;
    private long lastOpenNs = System.nanoTime();

    Production(Input input, RecordAccumulator destination, DeliverySettings delivery, Tally tally, Progress progress) {
        this.input = input;
        this.destination = destination;
        this.delivery = delivery;
        this.tally = tally;
        this.progress = progress;
    }

    /**
     * Sends everything and waits until the outcome of every record is known or can't be determined.
     *
     * @throws TakhinException if the input is malformed, or the cluster refuses records or is unreachable; the outcome
     *     of earlier records has been determined as far as possible by then
     * @throws InterruptedException if the process is being terminated; records that were read are flushed
     */
    void run() throws InterruptedException {
        try {
            input.start();
            pump();
            awaitAll();
            input.check();
        } catch (InterruptedException e) {
            delivery.endWithin(FLUSH_TIME);
            destination.stop();
            flush();
            throw e;
        } catch (TakhinException e) {
            input.cancel();
            for (var writer : destination.writers()) {
                writer.settle(SETTLE_TIME);
            }
            throw withActualEffect(e);
        } finally {
            input.cancel();
            destination.writers().forEach(TopicWriter::close);
        }
    }

    private void pump() throws InterruptedException {
        while (true) {
            boolean last = input.isDone();
            var batch = destination.poll(last ? 0 : LINGER_NS);
            if (batch != null) {
                batch.writer().send(batch);
            } else if (last) {
                return;
            } else if (isIdle() || System.nanoTime() - lastOpenNs > BUSY_LINGER_NS) {
                sendOpen();
            } else {
                checkOn();
            }
            if (delivery.isOver()) {
                throw TakhinException.of(ErrorCode.DEADLINE, "timed out before the end of the input");
            }
            progress.at(tally.acked(), tally.ackedBytes());
        }
    }

    private boolean isIdle() {
        return destination.writers().stream().allMatch(TopicWriter::isIdle);
    }

    /** Finishes and sends the open batches. Returns false if no batch was sent. */
    private boolean sendOpen() throws InterruptedException {
        lastOpenNs = System.nanoTime();
        var open = destination.takeOpen();
        for (var batch : open) {
            batch.writer().send(batch);
        }
        checkOn();
        return !open.isEmpty();
    }

    private void checkOn() throws InterruptedException {
        for (var writer : destination.writers()) {
            writer.checkOn();
        }
    }

    /** After an interrupt: sends what was read and waits for acknowledgements, for a limited time. */
    private void flush() throws InterruptedException {
        try {
            boolean more = true;
            while (more && !delivery.isOver()) {
                var batch = destination.poll(LINGER_NS);
                if (batch != null) {
                    batch.writer().send(batch);
                } else {
                    more = sendOpen();
                }
            }
            awaitAll();
        } catch (TakhinException e) {
            // The process is being terminated; the closing line reports the unknown outcomes.
        }
    }

    /** Returns the failure with {@code applied} set from the final counts of acknowledged and unknown records. */
    private TakhinException withActualEffect(TakhinException e) {
        var applied = tally.unknown() > 0
                ? Applied.UNKNOWN
                : tally.acked() > 0 ? Applied.YES : e.error().applied();
        return new TakhinException(e.error().withApplied(applied), e.getCause());
    }

    private void awaitAll() throws InterruptedException {
        for (var writer : destination.writers()) {
            writer.awaitAll();
        }
    }
}
