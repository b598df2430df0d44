package io.takhin.cli.record.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.FakeTopics;
import io.takhin.cli.record.batch.Codec;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Batches and their answers overtake each other, also across streams, and are refused or lost at random. */
class InFlightTest {

    private static final int BATCHES = 20;
    private static final int STEPS_MAX = 1_000_000;

    @Test
    void writesEachBatchOnceAndInOrderIfAllFaultsPass() {
        Seeds.byDefault(1, 300).forEach(seed -> {
            var run = new Run(seed, false);

            run.toEnd();

            assertEquals(Optional.empty(), run.inFlight.refusal());
            assertEquals(LongStream.range(0, BATCHES).boxed().toList(), run.log);
            assertEquals(BATCHES, run.tally.acked());
        });
    }

    @Test
    void neverCountsAWrittenBatchAsFailed() {
        Seeds.byDefault(1, 300).forEach(seed -> {
            var run = new Run(seed, true);

            run.toEnd();

            assertTrue(run.tally.acked() <= run.log.size());
            assertTrue(run.tally.acked() + run.tally.unknown() >= run.log.size(), run.tally.line(false));
        });
    }

    @Test
    void doesNotWaitForAnAcknowledgementThatHasJustArrived() {
        var run = new Run(1, false);
        run.toEnd();
        var _ = run.inFlight.takeInterruption();

        assertTimeoutPreemptively(
                Duration.ofSeconds(30),
                () -> run.inFlight.awaitChange(Duration.ofHours(1).toNanos()));
    }

    /** A sender and one partition. Each batch has one record, and its ticket is its sequence number. */
    private static final class Run {

        final Tally tally = new Tally();
        final InFlight inFlight = new InFlight(tally);
        final List<Long> log = new ArrayList<>();

        private final TopicWriter writer = new TopicWriter(
                new FakeTopics().topic("t", 1).client(),
                "t",
                new DeliverySettings(true, Codec.NONE, Duration.ofMinutes(1)),
                tally);
        private final List<Runnable> network = new ArrayList<>();
        private final Random random;
        private final boolean forbids;
        private ProduceStream.Listener stream = inFlight.listen();
        private long next;

        Run(long seed, boolean forbids) {
            this.random = new Random(seed);
            this.forbids = forbids;
        }

        void toEnd() {
            for (int step = 0; step < STEPS_MAX && inFlight.refusal().isEmpty() && tally.acked() < BATCHES; step++) {
                if (!network.isEmpty() && random.nextInt(4) > 0) {
                    deliver();
                } else if (inFlight.takeInterruption().isPresent()) {
                    stream = inFlight.listen();
                    inFlight.again().forEach(this::send);
                } else if (next < BATCHES && inFlight.hasRoom(0)) {
                    var batch = new PendingBatch(writer, next++, 0, new byte[1], 1, 1);
                    inFlight.add(batch);
                    send(batch);
                }
            }
            while (!network.isEmpty()) {
                deliver();
            }
            inFlight.abandon();
        }

        private void deliver() {
            network.remove(random.nextInt(network.size())).run();
        }

        private void send(PendingBatch batch) {
            var listener = stream;
            network.add(() -> network.add(answer(batch.ticket(), listener)));
        }

        /** A producer that the partition does not know may start with any sequence number (KIP-360). */
        private Runnable answer(long ticket, ProduceStream.Listener listener) {
            if (random.nextInt(5) == 0) {
                var code = forbids && random.nextInt(4) == 0 ? ErrorCode.UNAUTHORIZED : ErrorCode.NO_LEADER;
                return () -> listener.failed(ticket, AdminError.of(code, "refused"));
            }
            if (log.isEmpty() || log.getLast() + 1 == ticket) {
                log.add(ticket);
            }
            if (random.nextInt(5) == 0) {
                return () -> listener.lost(AdminError.of(ErrorCode.UNREACHABLE, "lost"));
            }
            return log.contains(ticket)
                    ? () -> listener.acked(new ProduceMessage.Acked(ticket, 0, log.indexOf(ticket)))
                    : () -> listener.failed(ticket, AdminError.of(ErrorCode.CONFLICT, "out of order"));
        }
    }
}
