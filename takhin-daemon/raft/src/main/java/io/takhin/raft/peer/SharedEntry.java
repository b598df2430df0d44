package io.takhin.raft.peer;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Finds the newest command in a leader's log that a follower is assumed to have already. The follower compares its
 * {@link EntryChecksum} before it accepts an append request. The invariant: a follower never continues a leader's log
 * if the two have different commands before that point.
 *
 * <p>Until a follower has confirmed the entry before a request, the leader sends the term, index and checksum of that
 * command in {@code repliedCallIds}, a field that Ratis reads only in requests of clients.
 */
final class SharedEntry {

    /**
     * Maximum number of entries that are searched for a command. Each election adds an entry without a command, and two
     * histories are unlikely to agree in this many elections.
     */
    private static final int SEARCHED_MAX = 64;

    /** The entries of a log. */
    interface Entries {
        /** The entry at this index; null if the log has none. */
        @Nullable
        LogEntryProto get(long index) throws IOException;
    }

    private SharedEntry() {}

    /** Adds the checksum of the last command before a request, if the leader's log still has that command. */
    static AppendEntriesRequestProto withPrevious(AppendEntriesRequestProto request, Entries log) throws IOException {
        long previous = request.getPreviousLog().getIndex();
        for (long index = previous; index >= 0 && index > previous - SEARCHED_MAX; index--) {
            var entry = log.get(index);
            if (entry != null && entry.hasStateMachineLogEntry()) {
                var header = request.getServerRequest().toBuilder()
                        .addRepliedCallIds(entry.getTerm())
                        .addRepliedCallIds(entry.getIndex())
                        .addRepliedCallIds(EntryChecksum.of(entry).checksum());
                return request.toBuilder().setServerRequest(header).build();
            }
        }
        return request;
    }

    /** The command to compare for a follower whose log ends at {@code lastIndex}; empty in steady replication. */
    static Optional<EntryChecksum> of(AppendEntriesRequestProto request, long lastIndex) {
        for (int n = request.getEntriesCount() - 1; n >= 0; n--) {
            var entry = request.getEntries(n);
            if (entry.getIndex() <= lastIndex && entry.hasStateMachineLogEntry()) {
                return Optional.of(EntryChecksum.of(entry));
            }
        }
        var sent = request.getServerRequest();
        return sent.getRepliedCallIdsCount() != 3
                ? Optional.empty()
                : Optional.of(
                        new EntryChecksum(new LogPosition(sent.getRepliedCallIds(0), sent.getRepliedCallIds(1)), (int)
                                sent.getRepliedCallIds(2)));
    }
}
