package io.takhin.daemon.registry;

import io.takhin.daemon.registry.core.History;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.SchemaRecord;
import java.util.List;

/**
 * The log of the registry. Thread-safe. Methods block until a deadline, which is a value of {@link System#nanoTime},
 * and throw a {@link RegistryException} with UNAVAILABLE if a later attempt may succeed.
 */
interface SchemaLog {

    /** The offset after the last record, in a history of the log. */
    record End(History history, long offset) {}

    /** A record at its offset. */
    record Entry(long offset, SchemaRecord record) {}

    /** Consecutive records, and the offset to continue at. */
    record Page(List<Entry> entries, long next) {}

    /** The result of an append. */
    enum Result {
        APPENDED,
        /** Refused, because of another append or a new leader. An earlier attempt to send it may have succeeded. */
        OUTDATED,
        UNKNOWN,
        /** The records were not sent, because the log has just been created or has another history. */
        NOT_SENT
    }

    /** The end after every append that was acknowledged before the call. */
    End end(long deadline);

    /** Whether this node knows that the log ends elsewhere. Does not block. */
    boolean hasMoved(End end);

    /** Reads some records from an offset before the end on. */
    Page read(long offset, long deadline);

    /** Throws NOT_PERMITTED if this node knows that a mirror writes the log. Does not block. */
    default void requireWritable() {}

    /** Appends all records if the log has this end, and otherwise none. */
    Result append(End end, List<SchemaRecord> records, long deadline);
}
