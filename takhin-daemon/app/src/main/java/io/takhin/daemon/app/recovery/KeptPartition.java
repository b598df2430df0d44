package io.takhin.daemon.app.recovery;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.storage.repair.KeptLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Merges the copies of a partition by offset. Not thread-safe. */
final class KeptPartition implements Closeable {

    /**
     * Where the records of a partition are.
     *
     * @param replayed directories with the batches in Raft logs, which fill in what the copies lack
     * @param state its offsets according to those Raft logs
     */
    record Sources(String name, List<Path> copies, List<Path> replayed, Optional<PartitionState> state) {}

    private final Sources sources;
    private final List<KeptLog> logs = new ArrayList<>();
    private final List<KeptLog> copies;
    private long start;
    private long end;
    private long missingOffsets;

    KeptPartition(Sources sources) throws IOException {
        this.sources = sources;
        for (var directory : Stream.concat(sources.copies.stream(), sources.replayed.stream())
                .toList()) {
            logs.add(new KeptLog(directory));
        }
        this.copies = List.copyOf(logs.subList(0, sources.copies.size()));
        this.start = Math.max(
                copies.stream().mapToLong(KeptLog::startOffset).min().orElse(0),
                sources.state.map(PartitionState::startOffset).orElse(0L));
        this.end = start;
    }

    /** The offsets of the batches read so far. The start offset may be inside the first batch. */
    OffsetRange offsets() {
        return new OffsetRange(start, end);
    }

    /**
     * The next batch.
     *
     * @throws TakhinException with CONFLICT if two copies have different batches at the next offset
     */
    Optional<ByteBuffer> next() throws IOException {
        var heads = new LinkedHashMap<KeptLog, ByteBuffer>();
        for (var log : logs) {
            log.after(end).ifPresent(batch -> heads.put(log, batch));
        }
        if (heads.isEmpty()) {
            return Optional.empty();
        }
        var first = Collections.min(
                heads.entrySet(),
                Comparator.comparingLong(head -> head.getValue().getLong(0)));
        var batch = first.getValue();
        long base = batch.getLong(0);
        long next = BatchFormat.endOffsetAt(batch, 0);
        heads.forEach((log, other) -> {
            // Compaction may have rewritten a batch that is still in the Raft log.
            boolean same = BatchFormat.endOffsetAt(other, 0) == next
                    && (!copies.contains(log) || other.getInt(BatchFormat.CRC) == batch.getInt(BatchFormat.CRC));
            if (other.getLong(0) < next && !same) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT,
                                first.getKey().directory() + " and " + log.directory()
                                        + " have different records at offset " + other.getLong(0))
                        .withHint("name one of these directories");
            }
        });
        if (start < end || sources.state.isPresent()) {
            missingOffsets += Math.max(0, base - end);
        }
        start = start == end ? Math.max(start, base) : start;
        end = next;
        return Optional.of(batch);
    }

    /** What is damaged or missing. Callers must have read all batches. */
    List<String> problems() throws IOException {
        var problems = new ArrayList<String>();
        for (var log : copies) {
            var found = log.verify();
            problems.addAll(found);
            // The Raft log replaces batches that a power loss has torn, and its offsets show whether any are still
            // missing.
            if (found.isEmpty() && log.unreadBytes() > 0 && sources.state.isEmpty()) {
                problems.add(log.unreadBytes() + " bytes in " + log.directory() + " are in no valid batch");
            }
        }
        long missing = (copies.stream().anyMatch(KeptLog::mayHaveGaps) ? 0 : missingOffsets)
                + Math.max(0, sources.state.map(PartitionState::endOffset).orElse(0L) - end);
        if (missing > 0) {
            problems.add(sources.name + " lacks " + missing + " of its offsets");
        }
        return problems;
    }

    @Override
    public void close() throws IOException {
        for (var log : logs) {
            log.close();
        }
    }
}
