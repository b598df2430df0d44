package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Producers.Plan;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Decisions about the sequence numbers of producers. */
class ProducersTest {

    private static final int LAST = Integer.MAX_VALUE;

    private Producers producers = Producers.NONE;
    private long endOffset;

    private static BatchHeader batch(int epoch, int sequence, int records) {
        return new BatchHeader(0, 61 + records, false, false, records - 1, 7, (short) epoch, sequence);
    }

    private static BatchHeader marker(int epoch) {
        return new BatchHeader(0, 78, true, true, 0, 7, (short) epoch, -1);
    }

    private Plan plan(BatchHeader... batches) {
        return producers.plan(List.of(batches), AppendOrigin.CLIENT, endOffset, 5);
    }

    private Plan planOfCoordinator(BatchHeader batch) {
        return producers.plan(List.of(batch), AppendOrigin.COORDINATOR, endOffset, 5);
    }

    private void write(BatchHeader batch) {
        var planned = assertInstanceOf(Plan.Append.class, plan(batch), batch::toString);
        producers = planned.producers();
        endOffset = planned.endOffsetExclusive();
    }

    private static Reason refused(Plan plan) {
        return assertInstanceOf(Plan.Refused.class, plan).rejection().reason();
    }

    @Test
    void tellsTheOffsetOfSixteenBatchesAndOfOlderOnesThatTheyWereWritten() {
        // Given
        for (int i = 0; i < 30; i++) {
            write(batch(0, 3 * i, 3));
        }

        // Then
        for (int i = 0; i < 30; i++) {
            var again = plan(batch(0, 3 * i, 3));
            if (i < 14) {
                assertEquals(Reason.DUPLICATE_SEQUENCE, refused(again));
            } else {
                assertEquals(new Plan.Duplicate(3L * i, 3L * i + 3), again);
            }
        }
    }

    @Test
    void knowsOldBatchesOverTheLargestSequenceNumber() {
        // Given: sequence numbers wrap around within the forgotten batches
        write(batch(0, LAST - 9, 4));
        write(batch(0, LAST - 5, 10));
        for (int i = 0; i < 20; i++) {
            write(batch(0, 4 + i, 1));
        }

        // Then
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, LAST - 9, 4))));
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, LAST - 5, 10))));
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, 4, 1))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, LAST - 10, 1))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 25, 1))));
    }

    @Test
    void takesNothingForWrittenThatReachesBeyondWhatIsKnown() {
        // Given: the first known batch has number 10
        for (int i = 10; i < 40; i++) {
            write(batch(0, i, 1));
        }

        // Then
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, 10, 14))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 9, 2))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 10, 15))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 41, 1))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 10, 1), batch(0, 40, 1))));
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, 10, 1), batch(0, 39, 1))));
    }

    @Test
    void forgetsWhatAnEpochWroteOnceANewerOneIsThere() {
        // Given
        for (int i = 0; i < 30; i++) {
            write(batch(0, i, 1));
        }

        // When
        write(marker(0));
        var sameEpoch = plan(batch(0, 0, 1));
        write(marker(1));

        // Then
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(sameEpoch));
        assertEquals(Reason.PRODUCER_FENCED, refused(plan(batch(0, 0, 1))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(1, 1, 1))));
        write(batch(1, 0, 1));
        assertEquals(new Plan.Duplicate(32, 33), plan(batch(1, 0, 1)));
    }

    @Test
    void countsOnlyWhatIsInARowWhenItReadsALog() {
        // Given: a log from which compaction has removed a batch
        for (int i = 0; i < 50; i++) {
            if (i != 20) {
                producers = producers.with(batch(0, i, 1), i, 5);
            }
        }
        endOffset = 50;

        // Then
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(plan(batch(0, 21, 1))));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(plan(batch(0, 20, 1))));
        assertEquals(new Plan.Duplicate(49, 50), plan(batch(0, 49, 1)));
    }

    @Test
    void checksTheEpochButNotTheSequenceOfCoordinators() {
        // Given
        write(batch(1, 0, 2));

        // Then
        for (int sequence : List.of(0, 1, 7)) {
            assertInstanceOf(Plan.Append.class, planOfCoordinator(batch(1, sequence, 2)));
            assertInstanceOf(Plan.Append.class, planOfCoordinator(batch(2, sequence, 2)));
            assertEquals(Reason.PRODUCER_FENCED, refused(planOfCoordinator(batch(0, sequence, 2))));
        }
    }
}
