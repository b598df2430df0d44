package io.takhin.daemon.kafka.share;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * The share sessions of this node. A session ends with its last request or with the connection that opened it. Owned by
 * the share thread.
 */
final class ShareSessions {

    private final LedPartitions partitions;
    private final LockMemory memory;
    private final Map<Key, ShareSession> sessions = new HashMap<>();
    private final Map<String, Set<ShareSession>> byConnection = new HashMap<>();

    private record Key(String group, String member) {}

    ShareSessions(LedPartitions partitions, LockMemory memory) {
        this.partitions = partitions;
        this.memory = memory;
    }

    /** Opens a session, or restarts the one that the member has. */
    ShareSession open(String group, String member, String connectionId, InetAddress address) {
        var session = sessions.computeIfAbsent(
                new Key(group, member),
                _ -> new ShareSession(group, member, connectionId, address, partitions, memory));
        unlink(session);
        session.restart(connectionId);
        session.advance(ShareRequestMetadata.INITIAL_EPOCH);
        byConnection.computeIfAbsent(connectionId, _ -> new HashSet<>()).add(session);
        return session;
    }

    /**
     * Continues a session with its next epoch or the final one.
     *
     * @throws org.apache.kafka.common.errors.ApiException with the error for the client
     */
    ShareSession resume(String group, String member, int epoch) {
        var session = sessions.get(new Key(group, member));
        if (session == null && epoch != ShareRequestMetadata.INITIAL_EPOCH) {
            throw Errors.SHARE_SESSION_NOT_FOUND.exception();
        }
        if (session == null || (epoch != ShareRequestMetadata.FINAL_EPOCH && !session.advance(epoch))) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
        }
        return session;
    }

    /** Ends a session. Completes when the member's records are released. */
    CompletableFuture<?> close(ShareSession session) {
        sessions.remove(new Key(session.group(), session.member()), session);
        unlink(session);
        return session.close();
    }

    void disconnected(String connectionId) {
        for (var session : List.copyOf(byConnection.getOrDefault(connectionId, Set.of()))) {
            var _ = close(session);
        }
    }

    private void unlink(ShareSession session) {
        byConnection.computeIfPresent(session.connectionId(), (_, all) -> {
            all.remove(session);
            return all.isEmpty() ? null : all;
        });
    }
}
