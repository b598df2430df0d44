package io.takhin.raft.loss;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * How far a log reaches, stored outside it in {@code current/raft-end}. It is written after each sync of the log and
 * before the acknowledgement, but is not synced itself. So it is exact after a stop or a kill, and a lower bound after
 * a power loss. Big-endian:
 *
 * <pre>
 * u32 "TKE1" | i64 boot | i64 term, index of synced | i64 term, index of committed | i64 led term | u32 CRC-32C ^ log id
 * </pre>
 *
 * @param boot the id of the operating system boot whose page cache has the newest version of the mark, or
 *     {@link #CLOSED}
 * @param synced the last synced entry
 * @param committed an entry that is committed
 * @param ledTerm a term in which the replica was the leader, or 0
 */
public record LogMark(long boot, LogPosition synced, LogPosition committed, long ledTerm) {

    /** The {@code boot} value of a mark that was synced after the last write to the log. */
    public static final long CLOSED = 1;

    /** The {@code boot} value on a system that provides no boot id. */
    public static final long UNKNOWN_BOOT = 0;

    /** The mark that stands for a missing or damaged file. */
    public static final LogMark NONE = new LogMark(2, LogPosition.START, LogPosition.START, 0);

    static final long THIS_BOOT = readBoot();

    private static final int MAGIC = 0x544B4531;
    private static final int COVERED_BYTES = Integer.BYTES + 6 * Long.BYTES;
    private static final int BYTES = COVERED_BYTES + Integer.BYTES;

    /** The file in the directory of a log. */
    public static Path file(Path current) {
        return current.resolve("raft-end");
    }

    /** Reads the file in the directory of a log; {@link #NONE} unless it is intact and belongs to that log. */
    public static LogMark read(Path current, int logId) throws IOException {
        var file = file(current);
        if (!Files.isRegularFile(file) || Files.size(file) != BYTES) {
            return NONE;
        }
        var in = ByteBuffer.wrap(DurableFiles.read(file));
        if (in.getInt() != MAGIC || in.getInt(COVERED_BYTES) != checksum(in.array(), logId)) {
            return NONE;
        }
        return new LogMark(
                in.getLong(),
                new LogPosition(in.getLong(), in.getLong()),
                new LogPosition(in.getLong(), in.getLong()),
                in.getLong());
    }

    /** Replaces the file of a log that is not open; durable on return. */
    public void write(Path current, int logId) throws IOException {
        DurableFiles.replace(file(current), toBytes(logId));
    }

    /** Whether no entry after {@link #synced} has been acknowledged. */
    public boolean isExact() {
        return boot == CLOSED || (boot == THIS_BOOT && boot != UNKNOWN_BOOT);
    }

    LogMark at(long newBoot, LogPosition last) {
        return new LogMark(newBoot, last, committed, ledTerm);
    }

    byte[] toBytes(int logId) {
        var out = ByteBuffer.allocate(BYTES)
                .putInt(MAGIC)
                .putLong(boot)
                .putLong(synced.term())
                .putLong(synced.index())
                .putLong(committed.term())
                .putLong(committed.index())
                .putLong(ledTerm);
        return out.putInt(checksum(out.array(), logId)).array();
    }

    private static int checksum(byte[] bytes, int logId) {
        var crc = new CRC32C();
        crc.update(bytes, 0, COVERED_BYTES);
        return (int) crc.getValue() ^ logId;
    }

    /** Reads the boot id. The variant bits of the UUID keep it distinct from the constants above. */
    private static long readBoot() {
        // Behaves as on systems other than Linux; the daemon's OperatingSystem has the same switch.
        if (Boolean.getBoolean("takhin.portable")) {
            return UNKNOWN_BOOT;
        }
        try (var lines = Files.newBufferedReader(Path.of("/proc/sys/kernel/random/boot_id"))) {
            return UUID.fromString(String.valueOf(lines.readLine())).getLeastSignificantBits();
        } catch (IOException | IllegalArgumentException e) {
            return UNKNOWN_BOOT;
        }
    }
}
