package io.takhin.daemon.app.restore;

import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.ProducerRebuild;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.kafka.txn.RestoredTransactions;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.DiskLogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Fills the logs of a restored cluster, and ends its transactions. Used by one thread. */
final class RestoredRecords {

    /**
     * Producer ids from this value on are ignored when choosing the next id, so that enough ids are left: clients may
     * use any id.
     */
    private static final long PRODUCER_ID_MAX = Producers.MIRRORED_IDS;

    private final BackupInput input;
    private final MetadataImage image;

    private final DiskLogStore store;
    private final RestoredTransactions transactions = new RestoredTransactions();
    private final long nowMs = System.currentTimeMillis();
    private final ProducerRebuild producers = new ProducerRebuild(ProducerRebuild.BYTES_MAX, nowMs);
    private long nextProducerId;
    private long term;

    /**
     * Creates an instance for open logs.
     *
     * @param image the metadata of the new cluster
     */
    RestoredRecords(BackupInput input, MetadataImage image, DiskLogStore store) {
        this.input = input;
        this.image = image;

        this.store = store;
        this.term = input.point().facts().term();
        this.nextProducerId = input.point().facts().nextProducerId();
    }

    /** The producers of each partition. */
    Map<PartitionId, Producers> producers() {
        return producers.result();
    }

    /** The first producer id that no record has. */
    long nextProducerId() {
        return nextProducerId;
    }

    /** The highest leader epoch that clients of the original cluster may know. */
    long term() {
        return term;
    }

    /**
     * Writes all records that the logs do not have yet, and syncs them.
     *
     * @param observer sees all batches before they are written
     * @param progress called after each object with the number of bytes of batches read so far
     * @return the size of the batches, in bytes
     */
    long fill(Consumer<BackupInput.Batches> observer, LongConsumer progress) throws IOException {
        resume();
        long bytes = 0;
        for (var read = input.next(); read.isPresent(); read = input.next()) {
            var batches = read.get().batches();
            bytes += batches.remaining();
            progress.accept(bytes);
            observer.accept(read.get());
            transactions.add(read.get().topic(), read.get().partition().partition(), batches);
            append(log(read.get().partition()), read.get().start(), batches);
        }
        for (var topic : image.topics()) {
            for (var id : topic.partitions().toList()) {
                finish(log(id), input.point().partition(id));
            }
        }
        transactions.end(this::appendNew, nowMs);
        nextProducerId = Math.max(nextProducerId, transactions.producerIdBelow(PRODUCER_ID_MAX) + 1);
        var failures = store.flush(store.partitions());
        if (!failures.isEmpty()) {
            throw new IOException(
                    "could not flush a log", failures.values().iterator().next());
        }
        return bytes;
    }

    /**
     * Empties the damaged logs of an interrupted run, and removes the batches that the run appended after those of the
     * backup.
     */
    private void resume() throws IOException {
        for (var topic : image.topics()) {
            for (var id : topic.partitions().toList()) {
                if (log(id).damage().isPresent()) {
                    store.empty(topic, id);
                    var _ = store.reopen(
                            topic,
                            id,
                            new LogClaims.Claim(
                                    LogOwner.of(image.clusterId(), topic, id.partition(), 0),
                                    OffsetRange.EMPTY,
                                    LogClaims.Basis.SYNCED));
                }
                log(id).revertTo(input.point().partition(id).end());
            }
        }
    }

    private void finish(ReplicaLog log, StoredPartition stored) throws IOException {
        if (log.endOffset() < stored.start()) {
            log.resetTo(stored.start());
        }
        if (log.endOffset() < stored.end()) {
            // Compaction had removed the last records.
            log.skipTo(stored.end());
        }
        log.trimTo(stored.start());
    }

    private void append(ReplicaLog log, long start, ByteBuffer batches) throws IOException {
        var headers = BatchHeader.readAll(batches);
        for (var header : headers) {
            remember(log.id(), header, batches);
            int epoch = batches.getInt(header.position() + BatchFormat.LEADER_EPOCH);
            term = Math.max(term, epoch);
            if (epoch < 0) {
                // There is no leader here, but a replica's log accepts only batches with a leader epoch.
                header.stamp(batches, batches.getLong(header.position()), 0);
            }
        }
        // Skips batches that an interrupted run has already written.
        var missing = headers.stream()
                .filter(header -> batches.getLong(header.position()) >= log.endOffset())
                .findFirst();
        if (missing.isPresent()) {
            // The log starts where the original did, even if compaction had removed its first records.
            long first = Math.min(start, batches.getLong(missing.get().position()));
            if (log.endOffset() == 0 && first > 0) {
                log.resetTo(first);
            }
            log.appendCommitted(batches.position(missing.get().position()));
        }
    }

    private void remember(PartitionId partition, BatchHeader header, ByteBuffer batches) {
        if (header.producerId() < PRODUCER_ID_MAX) {
            nextProducerId = Math.max(nextProducerId, header.producerId() + 1);
        }
        producers.add(partition, header, batches.getLong(header.position()));
    }

    /** Appends a batch that the saved cluster did not have. */
    private void appendNew(String topic, int partition, ByteBuffer batch) throws IOException {
        var log = log(image.topic(topic).orElseThrow().partition(partition));
        var header = BatchHeader.readAll(batch).getFirst();
        header.stamp(batch, log.endOffset(), (int) term);
        remember(log.id(), header, batch);
        log.appendCommitted(batch);
    }

    private ReplicaLog log(PartitionId id) {
        return store.replica(id).orElseThrow();
    }
}
