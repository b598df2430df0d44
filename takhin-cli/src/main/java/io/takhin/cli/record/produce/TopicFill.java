package io.takhin.cli.record.produce;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.record.Progress;
import io.takhin.cli.record.batch.BatchReader;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Writes records of another source than files to a topic. Keeps their partitions, order, timestamps and headers. */
public final class TopicFill {

    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(30);

    /** For single records, which their topic may have taken only in compressed form. Every client can read it. */
    private static final Codec SINGLE_CODEC = Codec.GZIP;

    private TopicFill() {}

    /** Batches of records from a backup. */
    @FunctionalInterface
    public interface Source {

        /** The next batches, valid until the next call; empty after the last ones. Called by one thread. */
        Optional<BackupInput.Batches> next() throws IOException;
    }

    /**
     * Writes everything and waits until the outcome is known.
     *
     * @param bytesTotal the expected size, 0 if unknown
     * @return the number of records
     * @throws TakhinException if the topic refuses records, or their outcome is unknown
     */
    public static long write(
            Invocation invocation, AdminClient client, String topic, Source source, Codec codec, long bytesTotal)
            throws InterruptedException {
        return write(
                invocation,
                client,
                topic,
                codec,
                new Progress(invocation, "restored", bytesTotal, false),
                destination -> () -> readAll(source, destination));
    }

    /** Passes records to a sink. Called once, by another thread. */
    @FunctionalInterface
    public interface Records {
        /** The sink writes each record to its partition, and may change it. */
        void forEach(Sink sink) throws IOException, InterruptedException;
    }

    /** Takes records. */
    @FunctionalInterface
    public interface Sink {
        /** Takes a record, which is valid only during the call. */
        void accept(MutableRecord record) throws InterruptedException;
    }

    /** Whether a {@link Sink} takes a record if its topic has this {@code max.message.bytes}. */
    public static boolean fits(MutableRecord record, int bytesMax) {
        return OpenBatches.sizeAlone(record, SINGLE_CODEC, bytesMax) <= bytesMax;
    }

    /** Like the other method, for single records. */
    public static long write(Invocation invocation, AdminClient client, String topic, Records records)
            throws InterruptedException {
        return write(
                invocation,
                client,
                topic,
                SINGLE_CODEC,
                new Progress(invocation, "sent", 0, false),
                destination -> () -> {
                    try {
                        records.forEach(record -> {
                            destination.lock();
                            try {
                                destination.accept(record, 0);
                            } finally {
                                destination.unlock();
                            }
                        });
                    } catch (IOException | BadRecordException e) {
                        throw TakhinException.of(
                                ErrorCode.BAD_DATA,
                                "can't write a record to topic " + topic + ": " + Causes.text(e),
                                e);
                    }
                });
    }

    private static long write(
            Invocation invocation,
            AdminClient client,
            String topic,
            Codec codec,
            Progress progress,
            Function<RecordAccumulator, Input.Step> source)
            throws InterruptedException {
        var tally = new Tally();
        var delivery = new DeliverySettings(true, codec, ACK_TIMEOUT);
        var destination = new RecordAccumulator(
                client,
                delivery,
                new RecordAccumulator.Defaults(
                        Optional.of(topic), Optional.empty(), true, true, true, Optional.empty(), List.of()),
                tally,
                invocation.console().clock());
        var input = new Input(source.apply(destination), destination);
        destination.open();
        try {
            new Production(input, destination, delivery, tally, progress).run();
        } finally {
            progress.end(tally.acked(), tally.ackedBytes(), false);
        }
        return tally.acked();
    }

    private static void readAll(Source source, RecordAccumulator destination) throws InterruptedException {
        var reader = new BatchReader();
        var record = new MutableRecord();
        try {
            for (var read = source.next(); read.isPresent() && !destination.isStopped(); read = source.next()) {
                reader.reset(read.get().batches());
                destination.lock();
                try {
                    record.clear();
                    while (reader.next(record)) {
                        // The partition may have been trimmed to an offset inside a batch.
                        if (record.offset() >= read.get().start()) {
                            record.partition(read.get().partition().partition());
                            destination.accept(record, 0);
                        }
                    }
                } finally {
                    destination.unlock();
                }
            }
        } catch (IOException | BadRecordException e) {
            throw TakhinException.of(ErrorCode.BAD_DATA, "can't restore a record: " + Causes.text(e), e);
        }
    }
}
