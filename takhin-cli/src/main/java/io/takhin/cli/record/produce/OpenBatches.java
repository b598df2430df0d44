package io.takhin.cli.record.produce;

import io.takhin.cli.output.Text;
import io.takhin.cli.record.batch.BatchBuilder;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.batch.Murmur2;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.common.config.Amounts;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.record.BatchFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The open batches of one topic, at most one per partition. Guarded by its owner's lock. */
final class OpenBatches {

    private static final int BYTES_AIM = 512 << 10;

    /** Receives finished batches; may block until there is space. */
    interface Outlet {
        void put(PendingBatch batch) throws InterruptedException;
    }

    private final TopicWriter writer;
    private final String topic;
    private final DeliverySettings delivery;
    private final Outlet outlet;
    private int partitions;
    private final int bytesMax;
    /**
     * The builders by partition. Only partitions with records have one, because each holds as much memory as its
     * largest batch.
     */
    private @Nullable BatchBuilder[] builders;

    private int[] sequences;
    private long[] inputBytes;
    private final List<Integer> open = new ArrayList<>();
    private int sticky;
    private long bytes;
    private long lastTicket;
    private @Nullable BatchBuilder spare;

    OpenBatches(TopicWriter writer, String topic, DeliverySettings delivery, Outlet outlet) {
        this.writer = writer;
        this.topic = topic;
        this.delivery = delivery;
        this.outlet = outlet;
        this.partitions = writer.opened().partitions();
        this.bytesMax = writer.opened().batchBytesMax();
        this.builders = new @Nullable BatchBuilder[partitions];
        this.sequences = new int[partitions];
        this.inputBytes = new long[partitions];
        this.sticky = partitions > 1 ? ThreadLocalRandom.current().nextInt(partitions) : 0;
    }

    /** Number of buffered bytes. */
    long bytes() {
        return bytes;
    }

    /** Why the topic can't take a record, empty if it can. */
    String problem(MutableRecord record) {
        if (record.partition() >= writer.partitions()) {
            return "it is for partition " + record.partition() + ", but topic " + topic + " has only "
                    + Text.count(writer.partitions(), "partition") + "; add more with: takhin topic add-partitions "
                    + topic + " --total N";
        }
        long size = sizeAlone(record, delivery.codec(), bytesMax);
        if (size > bytesMax) {
            return "it has about " + size + " bytes, but topic " + topic + " takes at most " + bytesMax
                    + "; raise its max.message.bytes";
        }
        return "";
    }

    /** Why retention would delete a record of this age at once; empty if it would not. */
    String expiry(long ageMs) {
        var retentionMs = writer.opened().retentionMs();
        return retentionMs == null || ageMs <= retentionMs
                ? ""
                : "it is " + Amounts.time(ageMs) + " old, but topic " + topic + " deletes records after "
                        + Amounts.time(retentionMs) + "; raise its retention.ms, or add --allow-expired";
    }

    /** The bytes of a batch with only this record: an upper bound if that is within the limit, else measured. */
    static long sizeAlone(MutableRecord record, Codec codec, int bytesMax) {
        long bound = BatchBuilder.sizeOf(record) + BatchBuilder.HEADER_BYTES;
        if (bound <= bytesMax || bound > BatchFormat.BYTES_MAX) {
            return bound;
        }
        // As in Kafka, the limit applies after compression.
        var builder = new BatchBuilder();
        builder.append(record, 0);
        return builder.finish(codec, new BatchBuilder.Stamp(-1, -1, -1)).length;
    }

    /** Adds a record that was checked. */
    void append(MutableRecord record, long timestampMs) throws InterruptedException {
        if (writer.partitions() > partitions) {
            partitions = writer.partitions();
            builders = Arrays.copyOf(builders, partitions);
            sequences = Arrays.copyOf(sequences, partitions);
            inputBytes = Arrays.copyOf(inputBytes, partitions);
        }
        int partition = partition(record);
        var builder = builders[partition];
        if (builder != null
                && builder.count() > 0
                && builder.size() + BatchBuilder.sizeOf(record) > Math.min(bytesMax, BYTES_AIM)) {
            finish(partition, builder);
            open.remove(Integer.valueOf(partition)); // the element, not the index
            append(record, timestampMs); // without a key, the next batch goes to the next partition
            return;
        }
        if (builder == null) {
            builder = spare == null ? new BatchBuilder() : spare;
            spare = null;
            builders[partition] = builder;
            open.add(partition);
        }
        int before = builder.size();
        builder.append(record, timestampMs);
        bytes += builder.size() - before;
        inputBytes[partition] += record.key().size() + (long) record.value().size();
    }

    /** Finishes all batches with records. */
    void finishAll() throws InterruptedException {
        for (int partition : open) {
            var builder = builders[partition];
            if (builder != null && builder.count() > 0) {
                finish(partition, builder);
            }
        }
        open.clear();
    }

    /**
     * Like Kafka's clients: by the key's hash, else one partition until a batch is full, starting with a random one.
     */
    private int partition(MutableRecord record) {
        if (record.partition() >= 0) {
            return record.partition();
        }
        return record.key().isNull() ? sticky : Murmur2.partition(record.key(), partitions);
    }

    private void finish(int partition, BatchBuilder builder) throws InterruptedException {
        int records = builder.count();
        bytes -= builder.size() - BatchBuilder.HEADER_BYTES;
        var opened = writer.opened();
        var stamp = new BatchBuilder.Stamp(opened.producerId(), opened.producerEpoch(), sequences[partition]);
        var batch = builder.finish(delivery.codec(), stamp);
        builders[partition] = null;
        spare = builder;
        sequences[partition] = (sequences[partition] + records) & Integer.MAX_VALUE;
        long input = inputBytes[partition];
        inputBytes[partition] = 0;
        if (partition == sticky) {
            sticky = (sticky + 1) % partitions;
        }
        if (batch.length > bytesMax) {
            throw TakhinException.of(
                    ErrorCode.INTERNAL,
                    "a batch of " + batch.length + " bytes, more than the " + bytesMax + " allowed");
        }
        outlet.put(new PendingBatch(writer, ++lastTicket, partition, batch, records, input));
    }
}
