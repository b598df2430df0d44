package io.takhin.daemon.direct;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.file.Checksums;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.ProducerRebuild;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state of a standalone node's partitions across restarts, as snapshots and the Raft log do in a cluster. The
 * file has the state of each partition at some offset up to which its log is on disk. Recovery starts from that state
 * and replays the headers of the later batches.
 *
 * <pre>u32 CRC32C of the rest | JSON: {"version": 1, "workers": [a {@link DataSnapshot} for each append worker]}</pre>
 *
 * <p>The file is disposable. Without it, {@link ProducerRebuild} gets all batches of the logs. Thread-safe, but only
 * one thread may write at a time.
 *
 * @param file the file in the data directory
 */
public record ProducerSnapshot(Path file) {

    private static final Logger LOG = LoggerFactory.getLogger(ProducerSnapshot.class);
    private static final int VERSION = 1;
    private static final int READ_BYTES = 1 << 20;

    private record Content(int version, List<DataSnapshot> workers) {}

    /** The snapshot of a data directory. */
    public static ProducerSnapshot in(Path data) {
        return new ProducerSnapshot(data.resolve("meta").resolve("producers"));
    }

    /** Flushes the logs that the images describe, and then replaces the file. */
    void write(List<DataGroupImage> images, ReplicaStore logs) throws IOException {
        var workers = new ArrayList<DataSnapshot>();
        var all = new ArrayList<PartitionId>();
        for (var image : images) {
            var used = used(image);
            all.addAll(used);
            workers.add(new DataSnapshot(
                    image.group(), DataSnapshot.partitions(image, used), image.featureLevel(), Map.of()));
        }
        var failures = logs.flush(all);
        if (!failures.isEmpty()) {
            throw new IOException(
                    "could not flush a log", failures.values().iterator().next());
        }
        var json = RecordJson.toBytes(new Content(VERSION, workers));
        DurableFiles.replace(
                file,
                ByteBuffer.allocate(Integer.BYTES + json.length)
                        .putInt(Checksums.crc32c(json))
                        .put(json)
                        .array());
    }

    private static List<PartitionId> used(DataGroupImage image) {
        return image.partitions()
                .filter(id -> image.partition(id).endOffset() > 0)
                .toList();
    }

    /**
     * Recovers the state of all partitions that have had records. The high watermarks of their logs must be at the end.
     *
     * @param nowMs the time that replayed producers were last seen, in ms since the epoch
     */
    public Map<PartitionId, PartitionState> recover(ReplicaStore logs, long nowMs) {
        var saved = read();
        var rebuild = new ProducerRebuild(ProducerRebuild.BYTES_MAX, nowMs);
        var producers = new ConcurrentHashMap<PartitionId, Producers>();
        var states = new ConcurrentHashMap<PartitionId, PartitionState>();
        logs.forEach(logs.partitions(), id -> {
            var log = logs.replica(id).orElseThrow();
            if (log.endOffset() == 0) {
                return;
            }
            var known = saved.map(all -> all.getOrDefault(id, PartitionState.EMPTY))
                    .filter(state -> state.endOffset() >= log.startOffset() && state.endOffset() <= log.endOffset());
            try {
                if (known.isPresent()) {
                    producers.put(id, known.get().producers());
                    replay(
                            logs,
                            log,
                            known.get().endOffset(),
                            (batch, offset) ->
                                    producers.computeIfPresent(id, (_, all) -> all.with(batch, offset, nowMs)));
                } else {
                    replay(logs, log, log.startOffset(), (batch, offset) -> rebuild.add(id, batch, offset));
                }
            } catch (IOException e) {
                // The partition gets no producers, because an outdated state would refuse the next batches. Unknown
                // producers may continue with any sequence number.
                producers.put(id, Producers.NONE);
                LOG.atError()
                        .addKeyValue("partition", id)
                        .setCause(e)
                        .log("Could not read the producers of a partition; retried batches may be written twice");
            }
            states.put(id, new PartitionState(log.startOffset(), log.endOffset(), Producers.NONE));
        });
        rebuild.result().forEach(producers::putIfAbsent);
        states.replaceAll((id, state) -> state.with(producers.getOrDefault(id, Producers.NONE)));
        return states;
    }

    private Optional<Map<PartitionId, PartitionState>> read() {
        try {
            var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            int expected = bytes.getInt();
            var json = new byte[bytes.remaining()];
            bytes.get(json);
            if (Checksums.crc32c(json) != expected) {
                throw new IOException("invalid checksum");
            }
            var content = RecordJson.readStored(json, Content.class, file);
            if (content.version() > VERSION) {
                throw UnsupportedLevelException.of(file, "format " + content.version());
            }
            var states = new HashMap<PartitionId, PartitionState>();
            for (var worker : content.workers()) {
                var image = worker.image();
                used(image).forEach(id -> states.put(id, image.partition(id)));
            }
            return Optional.of(states);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | BufferUnderflowException | JsonFormatException e) {
            LOG.atWarn()
                    .addKeyValue("path", file)
                    .setCause(e)
                    .log("The snapshot of the producers is unusable; reading them from the partition logs");
            return Optional.empty();
        }
    }

    /** Passes the header and base offset of each intact batch to a consumer, starting at an offset. */
    private static void replay(ReplicaStore logs, ReplicaLog log, long from, ObjLongConsumer<BatchHeader> batches)
            throws IOException {
        for (long next = from, before = -1; before < next && next < log.endOffset(); ) {
            before = next;
            var outcome = log.read(new ReadRequest(next, READ_BYTES, true, Isolation.READ_UNCOMMITTED));
            if (outcome instanceof Outcome.Done<ReadResult>(var result)) {
                var bytes = ByteBuffer.allocate(result.records().sizeBytes());
                result.records().read(bytes, 0);
                next = pass(bytes.clear().limit(BatchHeader.endOfWhole(bytes)), next, log.endOffset(), batches);
            } else {
                // The replay continues with the first intact batch after the damage.
                next = pass(logs.validBatches(log.id(), next, 0).bytes(), next, log.endOffset(), batches);
            }
        }
    }

    /** Passes the batches that end between two offsets, and returns the offset after the last one. */
    private static long pass(ByteBuffer bytes, long from, long end, ObjLongConsumer<BatchHeader> batches) {
        long next = from;
        for (var header : bytes.hasRemaining() ? BatchHeader.readAll(bytes) : List.<BatchHeader>of()) {
            long base = bytes.getLong(header.position());
            long after = base + header.lastOffsetDelta() + 1;
            if (next < after && after <= end) {
                batches.accept(header, base);
                next = after;
            }
        }
        return next;
    }
}
