package io.takhin.daemon.kafka.produce;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.Sequences;
import io.takhin.daemon.kafka.api.KafkaErrors;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Gives a retriable error to a batch that is out of order only because this node has just refused an earlier batch, for
 * instance a moment before it became the leader. If a previous attempt of the earlier batch had an unknown outcome,
 * librdkafka treats OUT_OF_ORDER_SEQUENCE_NUMBER as a loss of records and stops. Thread-safe. Times are those of
 * {@link System#nanoTime}.
 */
public final class OvertakingBatches {

    private static final int PRODUCERS_MAX = 10_000;

    /** How long a refusal is remembered. By then the producer has resent the refused batch, or has stopped retrying. */
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(30).toNanos();

    private record Producer(PartitionId partition, long id, short epoch) {}

    private record Refused(int sequence, long nanos) {}

    /** For each producer, the earliest refused batch that it must resend. */
    private final Map<Producer, Refused> refused = new ConcurrentHashMap<>();

    /** Returns the outcome to report for the first batch in a buffer. */
    Outcome<Appended> reported(PartitionId partition, ByteBuffer header, Outcome<Appended> outcome, long nowNanos) {
        if (header.remaining() < BatchFormat.RECORDS) {
            return outcome;
        }
        int at = header.position();
        long id = header.getLong(at + BatchFormat.PRODUCER_ID);
        if (id < 0 || (refused.isEmpty() && outcome instanceof Outcome.Done<Appended>)) {
            return outcome;
        }
        var producer = new Producer(partition, id, header.getShort(at + BatchFormat.PRODUCER_EPOCH));
        int sequence = header.getInt(at + BatchFormat.BASE_SEQUENCE);
        var earlier = refused.get(producer);
        boolean overtakes = earlier != null
                && nowNanos - earlier.nanos < REMEMBERED_NANOS
                && Sequences.isBefore(earlier.sequence, sequence);
        if (overtakes && is(outcome, Reason.OUT_OF_ORDER_SEQUENCE)) {
            return Outcome.reject(Reason.NOT_LEADER, "an earlier batch was refused and must be sent again");
        }
        if (outcome instanceof Outcome.Done<Appended>) {
            // Forget the refusal, unless this batch is a duplicate that precedes the refused batch.
            if (earlier != null && !Sequences.isBefore(sequence, earlier.sequence)) {
                refused.remove(producer);
            }
        } else if (!overtakes && isRetried(outcome)) {
            if (refused.size() >= PRODUCERS_MAX) {
                refused.clear();
            }
            refused.put(producer, new Refused(sequence, nowNanos));
        }
        return outcome;
    }

    private static boolean isRetried(Outcome<Appended> outcome) {
        return KafkaErrors.of(outcome).error().exception() instanceof RetriableException;
    }

    private static boolean is(Outcome<Appended> outcome, Reason reason) {
        return outcome instanceof Outcome.Rejected<Appended>(var rejection) && rejection.reason() == reason;
    }
}
