package io.takhin.raft.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
    private final CompletableFuture<Void> applying = new CompletableFuture<>();
    private final List<Long> attempted = new CopyOnWriteArrayList<>();
    private RaftServer server;
    private LocalSubmitter submitter;

    /** Replies with the first byte of each entry. */
    private final class Echo extends BaseStateMachine implements Proposals.Applier {
        @Override
        public void apply(LogEntryProto entry) {
            attempted.add(entry.getIndex());
            applying.complete(null);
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
    void anEntryThatIsCommittedWhileAnotherIsAppliedNeedsNoFurtherSignal() throws Exception {
        // Given
        var _ = submitByte();
        applying.get();
        var second = submitCommitted();

        // When
        mayApply.complete(null);

        // Then: sooner than the updater wakes up by itself
        assertInstanceOf(Submitted.Applied.class, second.get(5, TimeUnit.SECONDS));
    }

    @Test
    void anEntryThatCannotBeAppliedStopsTheServerBeforeTheNextOne() throws Exception {
        // Given
        var division = server.getDivision(GROUP);
        var first = submitByte();
        applying.get();
        var second = submitCommitted();

        // When
        mayApply.completeExceptionally(new IOException("the disk has failed"));

        // Then
        assertInstanceOf(Submitted.Unknown.class, first.get());
        assertInstanceOf(Submitted.Unknown.class, second.get());
        assertFalse(division.getInfo().isAlive());
        assertEquals(1, attempted.size());
    }

    private CompletableFuture<Submitted> submitCommitted() throws IOException {
        var log = server.getDivision(GROUP).getRaftLog();
        long index = log.getNextIndex();
        var answer = submitByte();
        while (log.getLastCommittedIndex() < index) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return answer;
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
