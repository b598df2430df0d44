package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;

/**
 * The batches that were appended after the stored manifest. A replica discards them, because its Raft log has them too.
 * A standalone node has no other copy, so it keeps those that continue the log without a gap and in the same leader
 * epoch. Those that are not known to be synced are written again, because their sync may have failed.
 *
 * @param endOffset the offset up to which the log is known to have been synced
 * @param checksum the {@link Manifest#checksum} at that offset
 */
public record Tail(long endOffset, int checksum) {

    /** Whether a batch can follow a log as part of its tail. */
    static boolean continues(Manifest log, ByteBuffer batch) {
        return batch.getLong(0) == log.endOffset()
                && batch.getInt(BatchFormat.LAST_OFFSET_DELTA) >= 0
                && batch.getInt(BatchFormat.LEADER_EPOCH)
                        == Math.max(0, log.epochs().latest());
    }

    /** Adds the batches that follow a manifest in its active segment and in further ones. */
    public Manifest follow(LogFiles files, Manifest stored, long nowMs) throws IOException {
        var log = stored.segments().isEmpty() ? stored : followActive(files, stored, nowMs);
        while (Files.exists(new SegmentName(log.endOffset(), 0).log(files.directory()))) {
            var longer = followActive(files, log.rolled(files.directory(), nowMs), nowMs);
            if (longer.endOffset() == log.endOffset()) {
                break;
            }
            log = longer;
        }
        return log;
    }

    private Manifest followActive(LogFiles files, Manifest start, long nowMs) throws IOException {
        var log = start;
        boolean valid = true;
        long syncedBytes = log.segments().getLast().sizeBytes();
        var file = files.file(log.segments().getLast().name());
        try (var scanner = new BatchScanner(file, Files.isRegularFile(file.path()) ? Files.size(file.path()) : 0)) {
            for (long at = syncedBytes; ; ) {
                var header = scanner.header(at).orElse(null);
                // The records of synced batches are verified when they are read, so that damage does not hide later
                // ones.
                if (header == null
                        || !continues(log, header)
                        || (log.endOffset() >= endOffset && !scanner.isValid(at, header))) {
                    break;
                }
                boolean wasSynced = log.endOffset() < endOffset;
                valid = valid && (!wasSynced || scanner.isValid(at, header));
                log = log.plus(scanner.describe(at, header), nowMs);
                log = log.withActive(log.segments().getLast().withRoom(files.directory()));
                if (wasSynced && log.endOffset() >= endOffset && log.checksum() != checksum) {
                    throw new DamagedLogException(file.path() + " is damaged: the batches before offset " + endOffset
                            + " do not match their checksum");
                }
                at += BatchFormat.sizeAt(header, 0);
                syncedBytes = wasSynced ? at : syncedBytes;
            }
        }
        if (!valid && log.endOffset() < endOffset) {
            // The checksum is that of a later segment, so nothing confirms the headers in this one.
            throw new DamagedLogException(file.path() + " is damaged, and the manifest does not describe it");
        }
        if (log.endOffset() > Math.max(endOffset, start.endOffset())) {
            DurableFiles.rewrite(
                    file.path(), syncedBytes, log.segments().getLast().sizeBytes());
        }
        return log;
    }
}
