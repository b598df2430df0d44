package io.takhin.raft.peer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.segmented.LogWriting;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes the append requests of one connection to the Raft server. Used by the connection's thread.
 *
 * <p>Several Raft groups share a connection for their heartbeats, so none of them may block it. A heartbeat during a
 * change of leadership can wait for the sync of a term or vote, and so gets a thread of its own.
 */
final class IncomingAppends {

    /** How long the replies to a batch of heartbeats are delayed for a slow reply. */
    private static final long SLOW_REPLY_MS = 100;

    private final PeerPort port;

    /** The header of the first request for each Raft group of this node. */
    private final Map<RaftGroupIdProto, RaftRpcRequestProto> leaders = new HashMap<>();

    /** The Raft groups whose heartbeat is being handled on another thread. Their further heartbeats fail meanwhile. */
    private final Set<RaftGroupIdProto> busy = ConcurrentHashMap.newKeySet();

    IncomingAppends(PeerPort port) {
        this.port = port;
    }

    /** Handles entries or a heartbeat. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        var requests = port.requests();
        // Throws for a Raft group that this node does not have.
        boolean known = requests.isFromKnownLeader(request);
        var group = remember(request.getServerRequest());
        if (known || request.getEntriesCount() > 0) {
            return requests.append(request);
        }
        if (!busy.add(group)) {
            throw new IOException("the previous heartbeat is still being handled");
        }
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        heartbeat -> attempt(() -> requests.append(heartbeat)),
                        Thread.ofVirtual().name("takhin-peer-request")::start)
                .whenComplete((_, _) -> busy.remove(group));
    }

    private RaftGroupIdProto remember(RaftRpcRequestProto header) throws IOException {
        var first = leaders.get(header.getRaftGroupId());
        if (first == null) {
            // Forget removed Raft groups, because a heartbeat connection outlasts any number of them.
            var present = new HashSet<RaftGroupId>();
            port.requests().server().getGroupIds().forEach(present::add);
            leaders.keySet().removeIf(group -> !present.contains(ProtoUtils.toRaftGroupId(group)));
            // Copied, because a parsed message refers to its whole frame.
            first = RaftRpcRequestProto.parseFrom(header.toByteArray());
            leaders.put(first.getRaftGroupId(), first);
        }
        return first.getRaftGroupId();
    }

    /** Handles a {@link HeartbeatBatch}. The reply to a heartbeat that fails or is slow is empty. Never fails. */
    CompletableFuture<List<AppendEntriesReplyProto>> heartbeats(List<AppendEntriesRequestProto> requests) {
        var none = AppendEntriesReplyProto.getDefaultInstance();
        var replies = new ArrayList<CompletableFuture<AppendEntriesReplyProto>>(requests.size());
        LogWriting.inCallerThread(() -> requests.forEach(request -> replies.add(attempt(() -> append(request))
                .exceptionally(_ -> none)
                .completeOnTimeout(none, SLOW_REPLY_MS, TimeUnit.MILLISECONDS))));
        return JavaUtils.allOf(replies)
                .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
    }

    private interface Append {
        CompletableFuture<AppendEntriesReplyProto> start() throws IOException;
    }

    private static CompletableFuture<AppendEntriesReplyProto> attempt(Append append) {
        try {
            return append.start();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Called when the connection has closed: the leaders that used it may have crashed. */
    void disconnected() throws IOException {
        for (var leader : leaders.values()) {
            port.requests().disconnected(leader);
        }
    }
}
