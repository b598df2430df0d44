package io.takhin.raft.loss;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a replica besides its log and snapshots, in {@code current/raft-meta}.
 *
 * @param votedFor the candidate that has its vote in this term, empty for none
 * @param configuration the last applied configuration entry in Base64, empty for none
 * @param suspectedLoss null if the log has everything that the replica has acknowledged
 * @param snapshotIndex the index of a snapshot that was on disk, -1 for none. Its loss matters even with a complete
 *     log, which lacks the records that were taken over from another Raft group
 * @param logId 24 bits that tell the files of this log from those of other Raft groups, nodes and clusters; they
 *     outlast a recovery
 */
public record RaftMeta(
        long term,
        String votedFor,
        String configuration,
        @Nullable SuspectedLoss suspectedLoss,
        long snapshotIndex,
        int logId) {

    /** The highest log id; all its bits are set. */
    public static final int LOG_ID_MAX = 0xFF_FFFF;

    /** The state of a log without an id. */
    public static final RaftMeta EMPTY = new RaftMeta(0, "", "", null, -1, 0);

    private static final String FILE = "raft-meta";

    /** The state of a new replica. */
    public static RaftMeta of(int logId) {
        return new RaftMeta(0, "", "", null, -1, logId);
    }

    /** The file in the directory of a log. A copy from another log counts as damaged. */
    public static StateFile<RaftMeta> file(Path current, int logId) {
        return new StateFile<>(current.resolve(FILE), RaftMeta.class, meta -> meta.logId == logId);
    }

    /**
     * Reads the file of a log that is new or has been recovered, and therefore can't contain a copy from another log.
     *
     * @throws DamagedFileException if no copy of it is intact
     */
    public static RaftMeta read(Path current) throws IOException {
        var file = new StateFile<>(current.resolve(FILE), RaftMeta.class);
        return file.read().orElseThrow(() -> new DamagedFileException(file.path(), "and its copy are missing"));
    }

    /**
     * Reads the file of the log with this id.
     *
     * @throws DamagedFileException if no copy of it is intact and belongs to that log
     */
    public static RaftMeta read(Path current, int logId) throws IOException {
        var newest = read(current);
        try {
            return newest.logId == logId ? newest : file(current, logId).read().orElseThrow();
        } catch (DamagedFileException _) {
            throw new DamagedFileException(current.resolve(FILE), "belongs to another Raft group, node or cluster");
        }
    }

    /** Replaces the file in the directory of a log; durable on return. */
    public void write(Path current) throws IOException {
        file(current, logId).write(this);
    }

    /** A copy with another term and vote. */
    public RaftMeta withVote(long newTerm, String candidate) {
        return new RaftMeta(newTerm, candidate, configuration, suspectedLoss, snapshotIndex, logId);
    }

    /** A copy with another configuration. */
    public RaftMeta withConfiguration(LogEntryProto entry) {
        return new RaftMeta(
                term,
                votedFor,
                Base64.getEncoder().encodeToString(entry.toByteArray()),
                suspectedLoss,
                snapshotIndex,
                logId);
    }

    /** A copy with another {@code SuspectedLoss}, or with none if it is null. */
    public RaftMeta withSuspectedLoss(@Nullable SuspectedLoss newLoss) {
        return new RaftMeta(term, votedFor, configuration, newLoss, snapshotIndex, logId);
    }

    /** A copy with another snapshot. */
    public RaftMeta withSnapshot(long index) {
        return new RaftMeta(term, votedFor, configuration, suspectedLoss, index, logId);
    }

    /** Decodes the configuration. */
    public Optional<LogEntryProto> configurationEntry() {
        try {
            return configuration.isEmpty()
                    ? Optional.empty()
                    : Optional.of(LogEntryProto.parseFrom(Base64.getDecoder().decode(configuration)));
        } catch (IOException e) {
            throw new IllegalStateException("an invalid configuration has a valid checksum", e);
        }
    }
}
