package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Ratis's class of this name. For a linearizable read it proves that this node is still the leader: a majority
 * must answer requests that were sent after the read started (Raft §6.4). Ratis 3.3.1 counts answers to earlier
 * requests too, and reuses an index once it was confirmed. A leader that had been paused therefore returned stale data
 * although the other nodes had elected a new leader.
 *
 * <p>Thread-safe.
 */
@NullMarked
final class ReadIndexHeartbeats {

    private final List<AppendEntriesListener> reads = new ArrayList<>();
    private @Nullable Exception ended;

    /** A pending read. */
    static final class AppendEntriesListener {

        private final long readIndex;
        /** For each follower, the call id of the first request whose answer counts. */
        private final IdentityHashMap<LogAppender, Long> firstCalls = new IdentityHashMap<>();

        private final Set<RaftPeerId> confirmed = new HashSet<>();
        private final CompletableFuture<Long> future = new CompletableFuture<>();

        AppendEntriesListener(long readIndex, Iterable<LogAppender> followers) {
            this.readIndex = readIndex;
            followers.forEach(follower -> firstCalls.put(follower, follower.getCallId()));
            followers.forEach(LogAppender::triggerHeartbeat);
        }

        CompletableFuture<Long> getFuture() {
            return future;
        }

        /** Records a follower's answer. Returns true if it completes a majority. */
        private boolean confirmsLeadership(
                LogAppender follower, AppendEntriesReplyProto reply, Predicate<Predicate<RaftPeerId>> isMajority) {
            // A follower that was added since: count from its next answer.
            long first = firstCalls.computeIfAbsent(follower, LogAppender::getCallId);
            var header = reply.getServerReply();
            return header.getSuccess()
                    && follower.getCallIdComparator().compare(header.getCallId(), first) >= 0
                    && confirmed.add(follower.getFollowerId())
                    && isMajority.test(confirmed::contains);
        }
    }

    /** Registers a read and sends a heartbeat to each follower. */
    synchronized AppendEntriesListener addAppendEntriesListener(
            long readIndex, Function<Long, AppendEntriesListener> create) {
        var read = create.apply(readIndex);
        if (ended == null) {
            reads.add(read);
        } else {
            read.future.completeExceptionally(ended);
        }
        return read;
    }

    /** Handles a follower's answer to any AppendEntries request. */
    void onAppendEntriesReply(
            LogAppender follower, AppendEntriesReplyProto reply, Predicate<Predicate<RaftPeerId>> isMajority) {
        removeIf(read -> read.confirmsLeadership(follower, reply, isMajority))
                .forEach(read -> read.future.complete(read.readIndex));
    }

    /** Fails all pending and future reads: this node is no longer the leader. */
    void failListeners(Exception why) {
        synchronized (this) {
            ended = why;
        }
        removeIf(_ -> true).forEach(read -> read.future.completeExceptionally(why));
    }

    private synchronized List<AppendEntriesListener> removeIf(Predicate<AppendEntriesListener> which) {
        if (reads.isEmpty()) {
            return List.of();
        }
        var taken = reads.stream().filter(which).toList();
        reads.removeAll(taken);
        return taken;
    }
}
