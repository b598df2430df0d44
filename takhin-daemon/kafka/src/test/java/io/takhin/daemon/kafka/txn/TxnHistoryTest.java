package io.takhin.daemon.kafka.txn;

import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_COMMIT;
import static org.apache.kafka.coordinator.transaction.TransactionState.EMPTY;
import static org.apache.kafka.coordinator.transaction.TransactionState.ONGOING;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_COMMIT;
import static org.apache.kafka.server.common.TransactionVersion.TV_0;
import static org.apache.kafka.server.common.TransactionVersion.TV_2;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

/** The outcome of a transaction of epoch 3 whose last batch was appended at second 100. */
class TxnHistoryTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final String RUNNING = "left to the coordinator";
    private static final String UNKNOWN = "ABORT at 4, unknown";

    private final List<Txn> log = new ArrayList<>();

    private Txn add(TransactionState state, int epoch, TransactionVersion version, long fromMs, long toMs) {
        var producer = new Txn.Producer(7, -1, -1, (short) epoch, (short) -1);
        boolean open = state == ONGOING || state == PREPARE_COMMIT || state == PREPARE_ABORT;
        log.add(new Txn("id", producer, 60_000, state, open ? Set.of(PARTITION) : Set.of(), fromMs, toMs, version));
        return log.getLast();
    }

    private void completed(TransactionState decision, int epoch, TransactionVersion version, long fromMs, long toMs) {
        add(ONGOING, epoch, version, fromMs, fromMs);
        var prepared = add(decision, version == TV_2 ? epoch + 1 : epoch, version, fromMs, toMs);
        log.add(TxnMachine.completed(prepared, toMs + 1));
    }

    private String outcome(boolean inDoubt) {
        var history = new TxnHistory(new OrphanedTransaction(PARTITION, new Writer(7, (short) 3), 100_000, inDoubt));
        log.forEach(history::add);
        return history.settlement()
                .map(end -> end.result() + " at " + end.epoch() + (end.known() ? "" : ", unknown"))
                .orElse(RUNNING);
    }

    @Test
    void findsTheOutcomeByTheEpochWhateverTheClocksSay() {
        // Given
        completed(PREPARE_ABORT, 2, TV_2, 99_000, 101_000);
        completed(PREPARE_COMMIT, 3, TV_2, 200_000, 201_000);
        completed(PREPARE_ABORT, 4, TV_2, 202_000, 203_000);
        add(ONGOING, 5, TV_2, 204_000, 204_000);

        // Then
        assertEquals("COMMIT at 4", outcome(true));
    }

    @Test
    void findsAnAbortAmongTheCommitsOfAClientThatKeepsItsEpoch() {
        // Given
        completed(PREPARE_COMMIT, 3, TV_0, 99_970, 99_980);
        completed(PREPARE_ABORT, 3, TV_0, 99_990, 100_010);
        completed(PREPARE_COMMIT, 3, TV_0, 100_020, 100_030);

        // Then
        assertEquals("ABORT at 3", outcome(true));
    }

    @Test
    void commitsBeforeTheMarkerOfTheNextTransactionWhichHasTimedOut() {
        // Given
        completed(PREPARE_COMMIT, 3, TV_0, 99_990, 100_010);
        log.add(TxnMachine.fenced(add(ONGOING, 3, TV_0, 100_020, 100_020), 160_020));

        // Then
        assertEquals("COMMIT at 3", outcome(true));
    }

    @Test
    void findsTheOutcomeAfterTheProducerWasRestarted() {
        // Given
        completed(PREPARE_COMMIT, 3, TV_0, 99_990, 100_010);
        add(EMPTY, 4, TV_0, -1, 100_020);
        completed(PREPARE_ABORT, 4, TV_0, 100_030, 100_040);

        // Then
        assertEquals("COMMIT at 3", outcome(true));
    }

    @Test
    void leavesARunningOrDecidedTransactionToItsCoordinator() {
        // Given
        completed(PREPARE_COMMIT, 3, TV_0, 99_970, 99_980);
        add(ONGOING, 3, TV_0, 99_990, 99_990);

        // Then
        assertEquals(RUNNING, outcome(true));

        // When
        add(PREPARE_ABORT, 3, TV_0, 99_990, 100_010);

        // Then
        assertEquals(RUNNING, outcome(true));
    }

    @Test
    void neverEndsARunningTransactionInAPartitionThatHasLostNothing() {
        // Given: the coordinator's clock is ahead
        completed(PREPARE_COMMIT, 3, TV_0, 99_990, 100_010);
        add(ONGOING, 3, TV_0, 100_020, 100_020);

        // Then
        assertEquals(RUNNING, outcome(false));
        assertEquals("COMMIT at 3", outcome(true));
    }

    @Test
    void usesTheCompletedStateThatCompactionHasLeft() {
        // Given
        add(COMPLETE_COMMIT, 3, TV_0, 99_000, 101_000);

        // Then
        assertEquals("COMMIT at 3", outcome(true));
    }

    @Test
    void doesNotTakeTheCommitOfAnotherTransaction() {
        // Given: compaction has left only a later one
        add(COMPLETE_COMMIT, 3, TV_0, 500_000, 501_000);

        // Then
        assertEquals(UNKNOWN, outcome(true));

        // When: the coordinator has lost everything after an earlier one
        log.clear();
        completed(PREPARE_COMMIT, 3, TV_0, 99_970, 99_980);

        // Then
        assertEquals(UNKNOWN, outcome(false));
    }

    @Test
    void abortsATransactionThatTheCoordinatorHasForgotten() {
        assertEquals(UNKNOWN, outcome(true));
    }
}
