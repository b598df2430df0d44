package io.takhin.daemon.port;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Creates batches, reads values, and waits for answers. */
public final class Records {

    /** The timeout of all waits. */
    public static final long WAIT_SECONDS = 20;

    private Records() {}

    /** A batch of text values. */
    public static ByteBuffer batch(String... values) {
        return batchAt(1_700_000_000_000L, values);
    }

    /** A batch whose records have this timestamp. */
    public static ByteBuffer batchAt(long timestampMs, String... values) {
        return MemoryRecords.withRecords(Compression.NONE, records(timestampMs, values))
                .buffer();
    }

    /** A batch of an idempotent producer. */
    public static ByteBuffer idempotent(long producerId, int epoch, int sequence, String... values) {
        return idempotentAt(1_700_000_000_000L, producerId, epoch, sequence, values);
    }

    /** A batch of an idempotent producer with a timestamp. */
    public static ByteBuffer idempotentAt(
            long timestampMs, long producerId, int epoch, int sequence, String... values) {
        return MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) epoch, sequence, records(timestampMs, values))
                .buffer();
    }

    /** The request of a producer with acks=all. */
    public static AppendRequest durable(ByteBuffer batches) {
        return new AppendRequest(batches, AppendOrigin.CLIENT, true, false);
    }

    /** Waits for an answer, which must be successful. */
    public static <T> T done(CompletableFuture<Outcome<T>> answer) throws Exception {
        return done(answer.get(WAIT_SECONDS, TimeUnit.SECONDS));
    }

    /** The value of an outcome, which must be successful. */
    public static <T> T done(Outcome<T> outcome) {
        return switch (outcome) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw new AssertionError(rejection.toString());
            case Outcome.Unknown<T>(var message) -> throw new AssertionError(message);
        };
    }

    /** Waits for an answer, which must be a rejection. */
    public static <T> Rejection.Reason refused(CompletableFuture<Outcome<T>> answer) throws Exception {
        return refused(answer.get(WAIT_SECONDS, TimeUnit.SECONDS));
    }

    /** The reason of an outcome, which must be a rejection. */
    public static <T> Rejection.Reason refused(Outcome<T> outcome) {
        return switch (outcome) {
            case Outcome.Rejected<T>(var rejection) -> rejection.reason();
            case Outcome.Done<T>(var value) -> throw new AssertionError("done: " + value);
            case Outcome.Unknown<T>(var message) -> throw new AssertionError(message);
        };
    }

    /** A request to read from an offset on. */
    public static ReadRequest readAt(long offset) {
        return new ReadRequest(offset, 1 << 20, true, Isolation.READ_UNCOMMITTED);
    }

    /** The values in a result, as {@code offset=value}. */
    public static List<String> valuesIn(ReadResult result) throws IOException {
        var bytes = ByteBuffer.allocate(result.records().sizeBytes());
        result.records().read(bytes, 0);
        var values = new ArrayList<String>();
        for (var record : MemoryRecords.readableRecords(bytes.flip()).records()) {
            values.add(record.offset() + "=" + StandardCharsets.UTF_8.decode(record.value()));
        }
        return values;
    }

    /** All values from an offset to the high watermark. */
    public static List<String> valuesFrom(Backend backend, PartitionId partition, long from) throws Exception {
        var values = new ArrayList<String>();
        long next = from;
        while (true) {
            var result = done(backend.read(partition, readAt(next)));
            if (next >= result.highWatermark()) {
                return values;
            }
            for (var value : valuesIn(result)) {
                long offset = Long.parseLong(value.substring(0, value.indexOf('=')));
                if (offset >= next) {
                    values.add(value);
                    next = offset + 1;
                }
            }
        }
    }

    private static SimpleRecord[] records(long timestampMs, String... values) {
        return Stream.of(values)
                .map(value -> new SimpleRecord(timestampMs, value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
    }
}
