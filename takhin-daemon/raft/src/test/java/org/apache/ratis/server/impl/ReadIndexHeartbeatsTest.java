package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.ReadIndexHeartbeats.AppendEntriesListener;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

/** The leader of a Raft group of three confirms its leadership for each read. */
class ReadIndexHeartbeatsTest {

    private static final long INDEX = 7;

    private final ReadIndexHeartbeats heartbeats = new ReadIndexHeartbeats();
    private final Follower second = new Follower("n2");
    private final Follower third = new Follower("n3");

    /** The appender of one follower; its next request has the call id {@code next}. */
    private static final class Follower {
        private final RaftPeerId id;
        private final LogAppender appender;
        private long next = 100;
        private int asked;

        Follower(String name) {
            id = RaftPeerId.valueOf(name);
            appender = (LogAppender) Proxy.newProxyInstance(
                    Follower.class.getClassLoader(),
                    new Class<?>[] {LogAppender.class},
                    (self, method, words) -> switch (method.getName()) {
                        case "getFollowerId" -> id;
                        case "getCallId" -> next;
                        case "getCallIdComparator" -> Comparator.<Long>naturalOrder();
                        case "triggerHeartbeat" -> asked++;
                        case "hashCode" -> System.identityHashCode(self);
                        default -> throw new UnsupportedOperationException(method.getName());
                    });
        }
    }

    @Test
    void confirmsLeadershipForEachRead() {
        // Given
        var first = read();
        answer(second, 100, true);
        assertEquals(INDEX, first.getFuture().getNow(-1L));
        second.next++;

        // When: nothing was written in between
        var again = read();

        // Then
        assertFalse(again.getFuture().isDone());
        assertEquals(2, second.asked);
        answer(second, 100, true);
        assertFalse(again.getFuture().isDone(), "an answer to an earlier request confirms nothing");
        answer(third, 100, false);
        assertFalse(again.getFuture().isDone(), "a rejection confirms nothing");
        answer(second, 101, true);
        assertTrue(again.getFuture().isDone());
    }

    @Test
    void failsPendingReadsWhenLeadershipIsLost() {
        var waiting = read();
        heartbeats.failListeners(new IllegalStateException("deposed"));
        assertTrue(waiting.getFuture().isCompletedExceptionally());
        assertTrue(read().getFuture().isCompletedExceptionally());
    }

    private AppendEntriesListener read() {
        return heartbeats.addAppendEntriesListener(
                INDEX, index -> new AppendEntriesListener(index, List.of(second.appender, third.appender)));
    }

    private void answer(Follower from, long call, boolean success) {
        var reply = AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(call).setSuccess(success))
                .build();
        // Together with the leader, one of the two followers is a majority.
        Predicate<Predicate<RaftPeerId>> majority = has -> has.test(second.id) || has.test(third.id);
        heartbeats.onAppendEntriesReply(from.appender, reply, majority);
    }
}
