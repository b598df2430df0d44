package io.takhin.raft.peer;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The newest entry of an append request that the follower may have already. The follower compares the content of that
 * entry before it relies on the position. Until a follower has confirmed the entry before a request, the leader sends
 * the checksum of that entry in {@code repliedCallIds}, a field that Ratis reads only in requests of clients.
 */
final class SharedEntry {

    private SharedEntry() {}

    /** Adds the checksum of the entry before a request, if the leader's log still has that entry. */
    static AppendEntriesRequestProto withPrevious(AppendEntriesRequestProto request, RaftLog log) throws IOException {
        var previous = log.get(request.getPreviousLog().getIndex());
        if (previous == null || previous.getTerm() != request.getPreviousLog().getTerm()) {
            return request;
        }
        var header = request.getServerRequest().toBuilder()
                .addRepliedCallIds(EntryChecksum.of(previous).checksum());
        return request.toBuilder().setServerRequest(header).build();
    }

    /** The entry to compare for a follower whose log ends at {@code lastIndex}; empty in steady replication. */
    static Optional<EntryChecksum> of(AppendEntriesRequestProto request, long lastIndex) {
        for (int n = request.getEntriesCount() - 1; n >= 0; n--) {
            if (request.getEntries(n).getIndex() <= lastIndex) {
                return Optional.of(EntryChecksum.of(request.getEntries(n)));
            }
        }
        var header = request.getServerRequest();
        return header.getRepliedCallIdsCount() == 0
                ? Optional.empty()
                : Optional.of(new EntryChecksum(
                        RatisForms.position(request.getPreviousLog()), (int) header.getRepliedCallIds(0)));
    }
}
