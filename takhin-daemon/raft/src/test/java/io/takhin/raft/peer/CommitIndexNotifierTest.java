package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CommitIndexNotifierTest {

    private static final long MS = 1_000_000;

    private final LogAppender unused = (LogAppender) Proxy.newProxyInstance(
            LogAppender.class.getClassLoader(), new Class<?>[] {LogAppender.class}, (_, method, _) -> {
                throw new AssertionError(method.getName());
            });

    private long nowNanos;
    private final PeerTimer timer = new PeerTimer("takhin-test-watch", PeerGate.open(PeerFixture.member(1)));
    private final CommitIndexNotifier commits = new CommitIndexNotifier(unused, timer, () -> nowNanos);

    @AfterEach
    void stop() {
        timer.close();
    }

    @Test
    void withinAStreamOfSmallEntriesTheCommitIndexAdvancesEveryTenMilliseconds() {
        for (long index = 1; index <= 35; index++) {
            assertEquals((index - 1) / 10 * 10, send(index, 100));
            nowNanos += MS;
        }
    }

    @Test
    void withinAStreamOfLargeEntriesItAdvancesBeforeTheFollowerHasToEvictThem() {
        for (long index = 1; index <= 9; index++) {
            assertEquals((index - 1) / 4 * 4, send(index, 128 << 10));
        }
    }

    @Test
    void theEntryAfterAHeartbeatHasTheNewestCommitIndex() {
        // Given
        assertEquals(0, send(1, 100));
        assertEquals(0, send(2, 100));

        // When: while an entry is in flight, a heartbeat can't advance the follower's commit index
        commits.sending(
                AppendEntriesRequestProto.newBuilder().setLeaderCommit(1).build());

        // Then
        assertEquals(2, send(3, 100));
    }

    /** Sends an entry when all earlier ones are committed, and returns the commit index that it carries. */
    private long send(long index, int bytes) {
        long committed = commits.toSend(index - 1, bytes);
        var data = StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes]));
        commits.sending(AppendEntriesRequestProto.newBuilder()
                .setPreviousLog(TermIndexProto.newBuilder().setIndex(index - 1))
                .setLeaderCommit(committed)
                .addEntries(LogEntryProto.newBuilder().setIndex(index).setStateMachineLogEntry(data))
                .build());
        return committed;
    }
}
