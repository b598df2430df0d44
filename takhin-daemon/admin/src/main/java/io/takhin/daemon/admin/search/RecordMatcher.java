package io.takhin.daemon.admin.search;

import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.admin.record.RecordFilter.Part;
import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Tests records against a filter. Searches take turns, batch by batch, on half of the cores of the process, so that any
 * number of them leaves the other half to producers and consumers. Used by one thread.
 */
public final class RecordMatcher {

    @Limit(of = "Characters of the text, regular expression or JSON field of a search", value = "refused as invalid")
    private static final int TEXT_MAX = 1000;

    @Limit(of = "Seconds that a regular expression may take for one batch", value = "the search ends with an error")
    private static final int BATCH_SECONDS_MAX = 10;

    /**
     * The timeout for waiting for a core. It is longer than the search of one batch may take, and shorter than clients
     * wait for a heartbeat.
     */
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(15);

    /** The limit for decoding one key or value on a node. */
    @Limit(
            of = "Characters of a key or value that the node decodes with a schema",
            value = "it is shown and searched without decoding")
    public static final int DECODED_CHARS_MAX = 1_000_000;

    /** The end of the names of both headers that name a schema. */
    private static final Condition SCHEMA_HEADER = new Contains("_schema_id");

    private static final Semaphore CORES =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

    private final @Nullable ByteBuffer key;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Condition> required = new ArrayList<>();
    private final Set<Part> parts;
    private final Duration batchTimeMax;
    private long deadlineNs;
    private @Nullable Supplier<SchemaDecoder> decoders;
    private @Nullable SchemaDecoder decoder;

    /** Compiles a filter, null for all records; throws USAGE if it is invalid. */
    public RecordMatcher(@Nullable RecordFilter filter) {
        this(filter == null ? RecordFilter.NONE : filter, Duration.ofSeconds(BATCH_SECONDS_MAX));
    }

    RecordMatcher(RecordFilter filter, Duration batchTimeMax) {
        this.batchTimeMax = batchTimeMax;
        key = filter.key() == null ? null : StandardCharsets.UTF_8.encode(filter.key());
        parts = filter.parts().isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(filter.parts());
        if (filter.text() != null) {
            conditions.add(new Contains(limited(filter.text())));
        }
        if (filter.jsonField() != null) {
            conditions.add(new JsonField(limited(filter.jsonField())));
        }
        if (filter.regex() != null) {
            conditions.add(new Regex(limited(filter.regex()), this::checkTime));
        }
        if (filter.key() != null && filter.key().length() <= TEXT_MAX) {
            required.add(new Contains(filter.key()));
        }
        conditions.forEach(condition -> required.add(condition.required()));
    }

    /** Makes keys and values with a schema also match as JSON. The decoder is created when the first one is met. */
    public void decodeWith(Supplier<SchemaDecoder> schemas) {
        decoders = schemas;
    }

    private static String limited(String text) {
        if (text.length() > TEXT_MAX) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "the text to search for is longer than " + TEXT_MAX + " characters");
        }
        return text;
    }

    /** Whether every record matches. */
    public boolean matchesAll() {
        return key == null && conditions.isEmpty();
    }

    /** The permit to use a core for searching one batch. Its holder must not wait for a client. */
    public interface Turn extends AutoCloseable {
        @Override
        void close();
    }

    /** Waits for a core; throws OVERLOADED if other searches keep all of them busy. */
    public Turn turn() throws InterruptedException {
        if (matchesAll()) {
            return () -> {};
        }
        if (!CORES.tryAcquire(TURN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw TakhinException.of(ErrorCode.OVERLOADED, "timed out waiting for other searches; try again later");
        }
        deadlineNs = System.nanoTime() + batchTimeMax.toNanos();
        return CORES::release;
    }

    private void checkTime() {
        if (System.nanoTime() - deadlineNs > 0) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the regular expression took more than " + batchTimeMax.toSeconds() + "s for one batch")
                    .withHint("use a simpler one, or add a text that the records must contain");
        }
    }

    /**
     * Quickly tests the stored bytes of a record between the position and the limit, and changes neither. If the result
     * is false, the record does not match, and need not be parsed for {@link #matches}.
     */
    public boolean mayMatch(ByteBuffer stored) {
        for (var condition : required) {
            if (!condition.holds(stored)) {
                return decoders != null && mayHaveSchema(stored);
            }
        }
        return true;
    }

    private static boolean mayHaveSchema(ByteBuffer stored) {
        var record = stored.duplicate();
        var _ = record.get(); // attributes
        var _ = ByteUtils.readVarlong(record); // timestamp
        var _ = ByteUtils.readVarint(record); // offset
        for (int field = 0; field < 2; field++) {
            int size = ByteUtils.readVarint(record);
            if (size >= SchemaId.PREFIX_BYTES && record.get(record.position()) == 0) {
                return true;
            }
            record.position(record.position() + Math.max(0, size));
        }
        return record.remaining() > 1 && SCHEMA_HEADER.holds(record);
    }

    /**
     * Tests a record during a {@link #turn}. Throws REFUSED if the turn takes too long, and the registry's error if a
     * schema can't be looked up: the record might match.
     */
    public boolean matches(Record record) {
        var keys = new Forms(record, record.key(), SchemaId.KEY_HEADER);
        var values = new Forms(record, record.value(), SchemaId.VALUE_HEADER);
        if (key != null && !keys.meets(this::isKey)) {
            return false;
        }
        for (var condition : conditions) {
            if (!holds(condition, record, keys, values)) {
                return false;
            }
        }
        return true;
    }

    /** A key with a schema also matches if it decodes to the wanted string. */
    private boolean isKey(ByteBuffer bytes, boolean decoded) {
        return bytes.equals(key)
                || (decoded
                        && bytes.get(0) == '"'
                        && bytes.slice(1, bytes.limit() - 2).equals(key));
    }

    /** The last value of a record's header; null without one. */
    public static @Nullable ByteBuffer header(Record record, String name) {
        byte[] value = null;
        for (var header : record.headers()) {
            value = header.key().equals(name) ? header.value() : value;
        }
        return value == null ? null : ByteBuffer.wrap(value);
    }

    /** A key or value as it is stored, and as JSON once that is needed. */
    private final class Forms {

        private final Record record;
        private final @Nullable ByteBuffer stored;
        private final String headerName;
        private boolean tried;
        private @Nullable ByteBuffer json;

        Forms(Record record, @Nullable ByteBuffer stored, String headerName) {
            this.record = record;
            this.stored = stored;
            this.headerName = headerName;
        }

        /** The test also gets whether the bytes are decoded. */
        boolean meets(BiPredicate<ByteBuffer, Boolean> test) {
            if (stored == null || test.test(stored, false)) {
                return stored != null;
            }
            if (!tried) {
                tried = true;
                json = decoders == null ? null : decoded(decoders, SchemaId.frame(stored, header(record, headerName)));
            }
            return json != null && test.test(json, true);
        }
    }

    private @Nullable ByteBuffer decoded(Supplier<SchemaDecoder> schemas, byte @Nullable [] frame) {
        if (frame == null) {
            return null;
        }
        if (decoder == null) {
            decoder = schemas.get();
        }
        try {
            return ByteBuffer.wrap(decoder.toJson(frame, DECODED_CHARS_MAX).getBytes(StandardCharsets.UTF_8));
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.NOT_FOUND || e.error().code() == ErrorCode.BAD_DATA) {
                return null;
            }
            throw e;
        }
    }

    private boolean holds(Condition condition, Record record, Forms keys, Forms values) {
        if ((parts.contains(Part.KEY) && keys.meets((bytes, _) -> condition.holds(bytes)))
                || (parts.contains(Part.VALUE) && values.meets((bytes, _) -> condition.holds(bytes)))) {
            return true;
        }
        if (parts.contains(Part.HEADERS)) {
            for (var header : record.headers()) {
                var name = header.key().getBytes(StandardCharsets.UTF_8);
                var value = header.value();
                if (condition.holds(ByteBuffer.wrap(name))
                        || (value != null && condition.holds(ByteBuffer.wrap(value)))) {
                    return true;
                }
            }
        }
        return false;
    }
}
