package io.takhin.raft;

import io.takhin.common.file.Checksums;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Identifies an entry and the history before it. In Raft the position does that (§5.3, Log Matching), but a majority
 * whose disks have returned to an earlier state can use a term for a second time. Each command carries a random id of
 * the process that proposed it, so even equal commands of two histories have different checksums.
 *
 * @param checksum the CRC-32C of that id and the command; 0 for an entry without a command, such as a configuration
 */
public record EntryChecksum(LogPosition at, int checksum) {

    /** The checksum of an entry of a log or a request. */
    public static EntryChecksum of(LogEntryProto entry) {
        var command = entry.getStateMachineLogEntry();
        return new EntryChecksum(
                RatisForms.position(entry),
                Checksums.crc32c(
                        command.getClientId().asReadOnlyByteBuffer(),
                        command.getLogData().asReadOnlyByteBuffer()));
    }

    /** Whether two commands have the same position but belong to different histories. */
    public boolean contradicts(EntryChecksum other) {
        return at.equals(other.at) && checksum != other.checksum && checksum != 0 && other.checksum != 0;
    }
}
