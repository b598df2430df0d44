package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

/** How a leader takes the replies of a follower. */
class AppendReplyHandlerTest {

    private final List<String> updates = new ArrayList<>();

    private final FollowerInfo follower = (FollowerInfo) Proxy.newProxyInstance(
            FollowerInfo.class.getClassLoader(), new Class<?>[] {FollowerInfo.class}, (_, method, _) -> {
                updates.add(method.getName());
                return null;
            });

    private final LogAppender appender = (LogAppender) Proxy.newProxyInstance(
            LogAppender.class.getClassLoader(),
            new Class<?>[] {LogAppender.class},
            (_, method, _) -> switch (method.getName()) {
                case "getFollower" -> follower;
                case "onFollowerTerm" -> true;
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @Test
    void aFollowerOfANewerLeaderDoesNotExtendTheLease() {
        // Given
        try (var timer = new PeerTimer("takhin-test-watch", PeerGate.open(PeerFixture.member(1)))) {
            var handler = new AppendReplyHandler(
                    appender,
                    new InFlightRequests(),
                    new CommitIndexNotifier(appender, timer, System::nanoTime),
                    (first, _) -> first,
                    () -> {});
            var reply = AppendEntriesReplyProto.newBuilder()
                    .setResult(AppendResult.NOT_LEADER)
                    .setTerm(2)
                    .build();

            // When
            handler.handle(new InFlightRequests.Sent(1, -1, -1, Timestamp.currentTime()), reply);

            // Then
            assertEquals(List.of("updateLastRpcResponseTime"), updates);
        }
    }
}
