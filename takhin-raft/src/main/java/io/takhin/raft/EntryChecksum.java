package io.takhin.raft;

import io.takhin.common.file.Checksums;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Identifies the content of an entry. In Raft the position does that (§5.3, Log Matching), but a majority whose disks
 * have returned to an earlier state can use a term for a second time.
 *
 * @param checksum the CRC-32C of the entry's command; 0 for an entry without a command, such as a configuration
 */
public record EntryChecksum(LogPosition at, int checksum) {

    /** The checksum of a command, whose buffer keeps its position. */
    public static EntryChecksum of(LogPosition at, ByteBuffer command) {
        return new EntryChecksum(at, Checksums.crc32c(command));
    }

    /** The checksum of an entry of a log or a request. */
    public static EntryChecksum of(LogEntryProto entry) {
        return of(
                RatisForms.position(entry),
                entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    /** Whether two entries have the same position but different commands. */
    public boolean contradicts(EntryChecksum other) {
        return at.equals(other.at) && checksum != other.checksum;
    }
}
