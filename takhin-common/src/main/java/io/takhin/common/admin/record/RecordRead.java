package io.takhin.common.admin.record;

import io.takhin.common.json.Doc;
import io.takhin.common.model.OffsetSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method record.read. */
public final class RecordRead {

    private RecordRead() {}

    @Doc("The records to return. Records of open and aborted transactions are omitted.")
    public record Request(
            @Doc("The topic.") String topic,

            @Doc("Only these partitions; empty for all. At most 1000.")
            List<Integer> partitions,

            @Doc("Start offset in each partition: start, end, N, -N or @TIME; absent for start.") @Nullable
            OffsetSpec from,

            @Doc("Where to continue after an earlier reply, instead of partitions and from.")
            List<Position> positions,

            @Doc("Maximum number of records, up to 1000; 0 for 100.")
            int maxRecords,

            @Doc("Only records whose key is this text in UTF-8; absent for all.") @Nullable
            String key,

            @Doc("How long to wait for a record if there is none, in ms, up to 10000.")
            int waitMs,

            @Doc("Only records that match, instead of key; absent for all.") @Nullable
            RecordFilter filter,

            @Doc("End offset, exclusive: end, N or @TIME; absent for none.") @Nullable
            OffsetSpec to) {

        /** The request that continues at these positions. */
        public Request at(List<Position> next) {
            return new Request(topic, partitions, from, next, maxRecords, key, waitMs, filter, to);
        }
    }

    @Doc("Records. A request searches a limited number of bytes, so there can be none although there are more.")
    public record Reply(
            @Doc("The records; those of one partition are in the order of their offsets.")
            List<Item> records,

            @Doc("Where the next request continues, for each partition.")
            List<Position> positions,

            @Doc("Whether the next request can return more records without waiting.")
            boolean more,

            @Doc("The batches that were skipped because they can't be read.")
            List<Unreadable> unreadable) {}

    @Doc("A position in a partition.")
    public record Position(
            @Doc("The partition's number.") int partition,
            @Doc("The offset to continue at.") long offset,

            @Doc("The end of the partition without open transactions, or with to the end of the range. Ignored in"
                    + " requests without to.")
            long end) {}

    @Doc("A batch that can't be read.")
    public record Unreadable(
            @Doc("The partition's number.") int partition,

            @Doc("The offset of the first record that is missing.")
            long offset,

            @Doc("What is wrong.") String problem) {}

    @Doc("A record.")
    public record Item(
            @Doc("The partition's number.") int partition,
            @Doc("The record's offset.") long offset,
            @Doc("Its timestamp, in ms since the epoch.") long timestampMs,

            @Doc("Its key; absent without one.") @Nullable Content key,

            @Doc("Its value; absent without one.") @Nullable Content value,

            @Doc("Its headers.") List<Header> headers,

            @Doc("The number of further headers, which are too large to be shown.")
            int headersOmitted) {}

    @Doc("A header.")
    public record Header(
            @Doc("Its name.") String name,

            @Doc("Its value; absent without one.") @Nullable Content value) {}

    @Doc("A key or value as text.")
    public record Content(
            @Doc("The form of the text.") Form form,
            @Doc("The text, JSON without whitespace.") String text,
            @Doc("The size of the key or value, in bytes.") int bytes,

            @Doc("The id of the schema that it was decoded with; absent if it was not decoded.") @Nullable
            Integer schema,

            @Doc("Whether the text shows only the start.") boolean cut) {}

    /** Forms of text. */
    public enum Form {
        /** A JSON object or array, or any JSON that was decoded with a schema. */
        JSON,
        /** Printable UTF-8. */
        TEXT,
        /** Other bytes, in hexadecimal. */
        HEX
    }
}
