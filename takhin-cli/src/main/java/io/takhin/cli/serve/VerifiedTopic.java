package io.takhin.cli.serve;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.produce.TopicFill;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.SavedBatches;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.kafka.txn.CommittedBatches;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a saved topic twice: the first pass verifies it and finds the committed transactions, and the second pass
 * writes its records.
 */
final class VerifiedTopic {

    private final CommittedBatches committed;
    private final TopicDefinition topic;
    private int codec;
    private long bytes;

    VerifiedTopic(TopicDefinition topic) {
        this.topic = topic;
        this.committed = new CommittedBatches(topic.name());
    }

    void verify(Invocation invocation, SavedBatches input, long total, Consumer<BackupInput.Batches> observer)
            throws IOException {
        var bar = new ProgressBar(invocation);

        for (var read = input.next(); read.isPresent(); read = input.next()) {
            var batches = read.get().batches();
            observer.accept(read.get());
            committed.add(read.get().topic(), read.get().partition().partition(), batches);
            if (read.get().topic().equals(topic.name())) {
                bytes += batches.remaining();
                codec = batches.getShort(batches.position() + BatchFormat.ATTRIBUTES) & BatchFormat.COMPRESSION_MASK;
                bar.atBytes("verified", bytes, total);
            }
        }
        committed.end();
        bar.clear();
    }

    /** The size of its record batches, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Describes the first offsets of the open transactions, which are restored as aborted; empty if none was open. */
    Optional<String> openTransactions() {
        return committed.abortedByRestore().entrySet().stream()
                .map(first -> "partition " + first.getKey() + " from offset " + first.getValue())
                .reduce((one, other) -> one + ", " + other);
    }

    /** Writes the records to the target in the second pass, and returns their number. */
    long write(SavedBatches input, RestoreTarget target) throws IOException, InterruptedException {
        var anew = target.anew();
        if (target.exact().isPresent()) {
            return target.exact().get().run(input, anew.configs(), bytes);
        }
        anew.create();
        long records = TopicFill.write(
                anew.invocation(),
                anew.client(),
                anew.name(),
                () -> next(input),
                Codec.of(codec).orElse(Codec.NONE),
                bytes);
        anew.finish();
        return records;
    }

    /** The next batches without those of uncommitted transactions, which are removed in place. */
    private Optional<BackupInput.Batches> next(SavedBatches input) throws IOException {
        var read = input.next();
        if (read.isPresent()) {
            var batches = read.get().batches();
            int end = batches.position();
            for (int at = batches.position(); at < batches.limit(); ) {
                int size = (int) BatchFormat.sizeAt(batches, at);
                if (committed.contains(read.get().partition().partition(), batches, at)) {
                    batches.put(end, batches, at, size);
                    end += size;
                }
                at += size;
            }
            batches.limit(end);
        }
        return read;
    }
}
