package io.takhin.raft.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Proposals;
import org.apache.ratis.server.impl.SingleServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LocalSubmitterTest {

    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> mayApply = new CompletableFuture<>();
    private RaftServer server;
    private LocalSubmitter submitter;

    /** Replies with the first byte of each entry. */
    private final class Echo extends BaseStateMachine implements Proposals.Applier {
        @Override
        public void apply(LogEntryProto entry) {
            mayApply.join();
            var content = entry.getStateMachineLogEntry();
            submitter.applied(content, new byte[] {content.getLogData().byteAt(0)});
        }

        @Override
        public void notifyLeaderReady() {
            ready.complete(null);
        }

        @Override
        public void notifyNotLeader(Collection<TransactionContext> pending) {
            submitter.leadershipEnded();
            mayApply.complete(null);
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = SingleServer.create(directory, RaftGroup.valueOf(GROUP, SingleServer.PEER), new Echo());
        submitter = new LocalSubmitter(GROUP, () -> server);
        server.start();
        ready.get();
    }

    @AfterEach
    void stop() throws IOException {
        mayApply.complete(null);
        server.close();
    }

    @Test
    void refusesEntriesBeyondItsLimitUntilEarlierOnesAreApplied() throws Exception {
        // Given
        var answers = new ArrayList<CompletableFuture<Submitted>>();
        for (int n = 0; n < RaftSettings.PENDING_BYTES_MAX >> 20; n++) {
            answers.add(submitter.submit(ByteBuffer.allocate(1 << 20).put(0, (byte) n)));
        }

        // When
        var refused = assertInstanceOf(Submitted.Refused.class, submitByte().get());
        mayApply.complete(null);

        // Then
        assertEquals(Submitted.Reason.OVERLOADED, refused.reason());
        for (int n = 0; n < answers.size(); n++) {
            var applied =
                    assertInstanceOf(Submitted.Applied.class, answers.get(n).get());
            assertArrayEquals(new byte[] {(byte) n}, applied.reply());
        }
        assertInstanceOf(Submitted.Applied.class, submitByte().get());
    }

    @Test
    void whenTheLeadershipEndsAnAppendedEntryIsUnknownAndALaterOneIsRefused() throws Exception {
        // Given
        var appended = submitByte();

        // When
        server.close();

        // Then
        assertInstanceOf(Submitted.Unknown.class, appended.get());
        assertInstanceOf(Submitted.Refused.class, submitByte().get());
    }

    @Test
    void refusesAnEntryThatCouldNotBeReplicated() throws Exception {
        var answer = submitter.submit(ByteBuffer.allocate(RaftSettings.ENTRY_BYTES_MAX));
        assertInstanceOf(Submitted.Refused.class, answer.get());
    }

    private CompletableFuture<Submitted> submitByte() {
        return submitter.submit(ByteBuffer.allocate(1));
    }
}
