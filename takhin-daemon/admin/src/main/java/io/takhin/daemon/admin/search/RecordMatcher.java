package io.takhin.daemon.admin.search;

import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.admin.record.RecordFilter.Part;
import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.Record;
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

    private static final Semaphore CORES =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

    private final @Nullable ByteBuffer key;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Condition> required = new ArrayList<>();
    private final Set<Part> parts;
    private final Duration batchTimeMax;
    private long deadlineNs;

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
                return false;
            }
        }
        return true;
    }

    /** Tests a record during a {@link #turn}; throws REFUSED if the turn takes too long. */
    public boolean matches(Record record) {
        if (key != null && !key.equals(record.key())) {
            return false;
        }
        for (var condition : conditions) {
            if (!holds(condition, record)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Condition condition, Record record) {
        if ((parts.contains(Part.KEY) && holds(condition, record.key()))
                || (parts.contains(Part.VALUE) && holds(condition, record.value()))) {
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

    private static boolean holds(Condition condition, @Nullable ByteBuffer part) {
        return part != null && condition.holds(part);
    }
}
