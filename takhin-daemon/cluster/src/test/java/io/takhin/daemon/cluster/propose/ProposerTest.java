package io.takhin.daemon.cluster.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import io.takhin.raft.apply.EntryParts;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProposerTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 3);

    /** Keeps entries until the test answers them. */
    private static final class HeldSubmitter implements Submitter {

        private record Held(ByteBuffer entry, CompletableFuture<Outcome<byte[]>> answer) {
            int items() {
                return entry.getInt(1 + 8);
            }

            void applied() {
                var reply = ByteBuffer.allocate(items() * 25);
                while (reply.hasRemaining()) {
                    reply.put((byte) 0).putLong(10).putLong(11).putLong(0);
                }
                answer.complete(Outcome.done(reply.array()));
            }
        }

        private final BlockingQueue<Held> entries = new LinkedBlockingQueue<>();
        private final BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();
        private volatile Runnable beforeNext = () -> {};

        @Override
        public CompletableFuture<Outcome<byte[]>> submit(ByteBuffer entry) {
            callers.add(Thread.currentThread());
            var before = beforeNext;
            beforeNext = () -> {};
            before.run();
            var held = new Held(entry.duplicate(), new CompletableFuture<>());
            entries.add(held);
            return held.answer;
        }

        Held next() throws InterruptedException {
            var held = entries.poll(30, TimeUnit.SECONDS);
            assertNotNull(held, "an entry");
            return held;
        }
    }

    private final HeldSubmitter submitter = new HeldSubmitter();
    private final AtomicBoolean elected = new AtomicBoolean();

    /** Whether the clock has stopped, so that no wait ends. */
    private volatile boolean stopped;

    private volatile long stoppedNanos;

    private final Proposer proposer = new Proposer(
            "test",
            submitter,
            new LargeEntries(submitter)::submit,
            elected::get,
            Clock.systemUTC(),
            this::nanoTime,
            Thread.ofPlatform().daemon().factory());

    private long nanoTime() {
        return stopped ? stoppedNanos : System.nanoTime();
    }

    @AfterEach
    void end() {
        submitter.entries.forEach(HeldSubmitter.Held::applied);
        proposer.close();
    }

    private CompletableFuture<Outcome<Appended>> append(int bytes) {
        return proposer.append(PARTITION, new Validated(ByteBuffer.allocate(bytes), AppendOrigin.CLIENT, -1), false);
    }

    @Test
    void whatComesWhileAnEntryIsInFlightGathersIntoOne() throws Exception {
        // Given
        var _ = append(100);
        var first = submitter.next();
        // When
        var second = append(200);
        var third = append(300);
        first.applied();
        // Then
        var entry = submitter.next();
        assertEquals(2, entry.items());
        entry.applied();
        assertEquals(second.get(30, TimeUnit.SECONDS), third.get(30, TimeUnit.SECONDS));
    }

    @Test
    void whatComesBeforeAnElectedLeaderMayAppendGathersInOrder() throws Exception {
        // Given
        elected.set(true);
        var first = append(100);
        var second = append(200);
        assertNull(submitter.entries.poll());
        // When
        elected.set(false);
        proposer.leaderChanged();
        // Then
        var entry = submitter.next();
        assertEquals(2, entry.items());
        entry.applied();
        assertEquals(first.get(30, TimeUnit.SECONDS), second.get(30, TimeUnit.SECONDS));
    }

    @Test
    void whatComesAloneIsProposedByTheThreadThatBringsItAndWhatGatheredByAnother() throws Exception {
        // When
        var _ = append(100);
        var first = submitter.next();
        var _ = append(200);
        first.applied();
        submitter.next().applied();
        // Then
        assertEquals(Thread.currentThread(), submitter.callers.take());
        assertNotEquals(Thread.currentThread(), submitter.callers.take());
    }

    @Test
    void whatComesWhileAnotherThreadProposesStaysBehindIt() throws Exception {
        // Given
        submitter.beforeNext = () -> {
            for (int i = 0; i < 3; i++) {
                var _ = append(Proposer.ENTRY_BYTES);
            }
        };
        // When
        var _ = append(100);
        // Then
        assertEquals(100, submitter.next().entry().getInt(1 + 8 + 4 + 16 + 4 + 1));
        assertEquals(1, submitter.next().items());
    }

    @Test
    void whatMakesALargeEntryWaitsForNoneBeforeIt() throws Exception {
        // Given
        var _ = append(100);
        submitter.next();
        // When
        var _ = append(450 << 10);
        assertNull(submitter.entries.poll(100, TimeUnit.MILLISECONDS));
        var _ = append(100 << 10);
        // Then
        assertEquals(2, submitter.next().items());
    }

    @Test
    void afterALargeEntryTheNextWaitsUntilItsProducersHaveSentAsMuchAgain() throws Exception {
        // Given
        stopped = true;
        var _ = append(100 << 10);
        stoppedNanos = 5_000_000;
        submitter.next().applied();

        // When
        var _ = append(50 << 10);
        assertNull(submitter.entries.poll(100, TimeUnit.MILLISECONDS));
        var _ = append(50 << 10);

        // Then
        assertEquals(2, submitter.next().items());
    }

    @Test
    void thePartitionsOfARequestShareAnEntry() throws Exception {
        // Given
        stopped = true;
        var earlier = append(100);
        stoppedNanos = 5_000_000;
        submitter.next().applied();
        var _ = earlier.get(30, TimeUnit.SECONDS);

        // When
        var _ = proposer.append(PARTITION, new Validated(ByteBuffer.allocate(100), AppendOrigin.CLIENT, -1), true);
        var _ = append(100);

        // Then
        assertEquals(2, submitter.next().items());
    }

    @Test
    void aSmallAppendAfterALargeEntryIsProposedAlthoughNoMoreFollow() throws Exception {
        // Given
        var _ = append(100 << 10);
        var first = submitter.next();
        var _ = append(100);

        // When
        first.applied();

        // Then
        assertEquals(1, submitter.next().items());
    }

    @Test
    void noMoreThanFourEntriesAreInFlight() throws Exception {
        // Given
        var _ = append(100);
        var first = submitter.next();
        for (int i = 0; i < 5; i++) {
            var _ = append(Proposer.ENTRY_BYTES);
        }
        for (int i = 0; i < 3; i++) {
            submitter.next();
        }
        assertNull(submitter.entries.poll(100, TimeUnit.MILLISECONDS));
        // When
        first.applied();
        // Then
        assertEquals(1, submitter.next().items());
    }

    @Test
    void aLargeAppendDelaysOnlyItsOwnPartition() throws Exception {
        // Given
        var large = append(9 << 20);
        var part = submitter.next();
        var following = append(100);

        // When
        var other = proposer.append(
                new PartitionId(PARTITION.topicId(), 0),
                new Validated(ByteBuffer.allocate(200), AppendOrigin.CLIENT, -1),
                false);
        var between = submitter.next();
        between.applied();

        // Then
        assertEquals(1, between.items());
        assertInstanceOf(Outcome.Done.class, other.get(30, TimeUnit.SECONDS));
        for (int n = 1; n < 5; n++) {
            assertTrue(EntryParts.isPart(part.entry));
            part.answer.complete(Outcome.done(new byte[0]));
            part = submitter.next();
        }
        part.answer.complete(Outcome.done(AppendReply.of(new Appended(3, 4, -1, 0, false))));
        assertInstanceOf(Outcome.Done.class, large.get(30, TimeUnit.SECONDS));
        submitter.next().applied();
        assertInstanceOf(Outcome.Done.class, following.get(30, TimeUnit.SECONDS));
    }

    @Test
    void aLargeAppendThatIsInterruptedIsRefusedAndCancelled() throws Exception {
        // Given
        var large = append(9 << 20);

        // When
        submitter.next().answer.complete(new Outcome.Unknown<>("no answer"));

        // Then
        assertEquals(EntryParts.cancellation(), submitter.next().entry);
        assertInstanceOf(Outcome.Rejected.class, large.get(30, TimeUnit.SECONDS));
    }

    @Test
    void aForwardedEntryArrivesWholeWhileAnotherOneIsRefused() throws Exception {
        // Given
        var bytes = new byte[5 << 20];
        new Random(1).nextBytes(bytes);
        var entry = List.of(ByteBuffer.wrap(bytes, 0, 7), ByteBuffer.wrap(bytes, 7, bytes.length - 7));
        var uploads = new ForwardedEntries();
        var first = ForwardedEntries.send(entry, submitter);
        var part = submitter.next();
        var received = new CompletableFuture<ByteBuffer>();
        Submitter leader = whole -> {
            received.complete(whole);
            return CompletableFuture.completedFuture(Outcome.done(new byte[1]));
        };
        var accepted = uploads.add(part.entry, leader).get();

        // When
        var second =
                ForwardedEntries.send(entry, next -> uploads.add(next, leader)).get();
        part.answer.complete(accepted);
        for (int n = 1; n < 3; n++) {
            part = submitter.next();
            part.answer.complete(uploads.add(part.entry, leader).get());
        }

        // Then
        assertInstanceOf(Outcome.Rejected.class, second);
        assertInstanceOf(Outcome.Done.class, first.get());
        assertEquals(ByteBuffer.wrap(bytes), received.get());
    }
}
