package io.takhin.daemon.kafka.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

class TxnMachineTest {

    private static final long NOW = 1_000_000;
    private static final Set<TopicPartition> ONE = Set.of(new TopicPartition("t", 0));
    private static final TransactionVersion OLD = TransactionVersion.TV_0;
    private static final TransactionVersion NEW = TransactionVersion.TV_2;

    private static Txn change(Verdict verdict) {
        return assertInstanceOf(Verdict.Change.class, verdict).next();
    }

    private static Errors refusal(Verdict verdict) {
        return assertInstanceOf(Verdict.Refuse.class, verdict).error();
    }

    private static Txn initialized() {
        return change(TxnMachine.init(null, "x", 60_000, Caller.NEW, 7, NOW));
    }

    private static Txn ongoing(TransactionVersion version) {
        return change(TxnMachine.add(initialized(), new Caller(7, (short) 0), ONE, version, NOW));
    }

    private static Txn at(short epoch, TransactionState state, TransactionVersion version) {
        return new Txn("x", new Txn.Producer(7, 7, -1, epoch, (short) -1), 60_000, state, Set.of(), NOW, NOW, version);
    }

    @Test
    void needsAProducerIdForANewTransactionalId() {
        // When
        var verdict = TxnMachine.init(null, "x", 60_000, Caller.NEW, -1, NOW);

        // Then
        assertInstanceOf(Verdict.NeedsProducerId.class, verdict);
    }

    @Test
    void startsANewTransactionalIdAtEpochZero() {
        // When
        var txn = initialized();

        // Then
        assertEquals(new Txn.Producer(7, 7, -1, (short) 0, (short) -1), txn.producer());
        assertEquals(TransactionState.EMPTY, txn.state());
    }

    @Test
    void bumpsTheEpochForANewInstanceSoThatTheOldOneIsFenced() {
        // Given
        var first = initialized();

        // When
        var second = change(TxnMachine.init(first, "x", 60_000, Caller.NEW, -1, NOW));
        var old = TxnMachine.add(second, new Caller(7, (short) 0), ONE, NEW, NOW);

        // Then
        assertEquals(1, second.producer().epoch());
        assertEquals(Errors.PRODUCER_FENCED, refusal(old));
    }

    @Test
    void answersARetriedInitWithTheSameEpoch() {
        // Given
        var bumped = change(TxnMachine.init(initialized(), "x", 60_000, new Caller(7, (short) 0), -1, NOW));

        // When
        var again = change(TxnMachine.init(bumped, "x", 60_000, new Caller(7, (short) 0), -1, NOW));

        // Then
        assertEquals(bumped.producer(), again.producer());
    }

    @Test
    void letsAProducerWithItsNextIdWaitForTheMarkersOfItsLastEpoch() {
        // Given
        short last = Short.MAX_VALUE - 1;
        var decided = change(EndTxnRules.decide(
                at(last, TransactionState.ONGOING, NEW), new Caller(7, last), TransactionResult.COMMIT, NEW, 8, NOW));
        var next = new Caller(8, (short) 0);

        // When
        var early = Stream.of(
                TxnMachine.add(decided, next, ONE, NEW, NOW),
                EndTxnRules.decide(decided, next, TransactionResult.ABORT, NEW, -1, NOW),
                TxnMachine.init(decided, "x", 60_000, next, -1, NOW));
        var later = TxnMachine.add(TxnMachine.completed(decided, NOW), next, ONE, NEW, NOW);

        // Then
        early.forEach(verdict -> assertEquals(Errors.CONCURRENT_TRANSACTIONS, refusal(verdict)));
        assertEquals(TransactionState.ONGOING, change(later).state());
    }

    @Test
    void changesTheProducerIdWhenItsEpochsAreExhausted() {
        // Given
        var last = at((short) (Short.MAX_VALUE - 1), TransactionState.EMPTY, OLD);

        // When
        var withoutId = TxnMachine.init(last, "x", 60_000, Caller.NEW, -1, NOW);
        var withId = change(TxnMachine.init(last, "x", 60_000, Caller.NEW, 8, NOW));

        // Then
        assertInstanceOf(Verdict.NeedsProducerId.class, withoutId);
        assertEquals(8, withId.producer().id());
        assertEquals(0, withId.producer().epoch());
        assertEquals(7, withId.producer().previousId());
    }

    @Test
    void abortsAnOpenTransactionBeforeAssigningAnEpoch() {
        // When
        var verdict = TxnMachine.init(ongoing(NEW), "x", 60_000, Caller.NEW, -1, NOW);

        // Then
        var change = assertInstanceOf(Verdict.Change.class, verdict);
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, change.answer());
        assertEquals(TransactionState.PREPARE_ABORT, change.next().state());
        assertEquals(1, change.next().producer().epoch());
        assertEquals(ONE, change.next().partitions());
    }

    @Test
    void keepsTheEpochAtTheEndForOldClients() {
        // When
        var prepared = change(
                EndTxnRules.decide(ongoing(OLD), new Caller(7, (short) 0), TransactionResult.COMMIT, OLD, -1, NOW));
        var complete = TxnMachine.completed(prepared, NOW);

        // Then
        assertEquals(TransactionState.PREPARE_COMMIT, prepared.state());
        assertEquals(TransactionState.COMPLETE_COMMIT, complete.state());
        assertEquals(0, complete.producer().epoch());
        assertEquals(Set.of(), complete.partitions());
    }

    @Test
    void bumpsTheEpochAtEachEndForNewClients() {
        // When
        var prepared = change(
                EndTxnRules.decide(ongoing(NEW), new Caller(7, (short) 0), TransactionResult.COMMIT, NEW, -1, NOW));
        var complete = TxnMachine.completed(prepared, NOW);

        // Then
        assertEquals(1, prepared.producer().epoch());
        assertEquals(0, prepared.producer().lastEpoch());
        assertEquals(1, complete.producer().epoch());
    }

    @Test
    void acceptsARetriedEndAndRejectsTheEndOfTheNextTransaction() {
        // Given
        var prepared = change(
                EndTxnRules.decide(ongoing(NEW), new Caller(7, (short) 0), TransactionResult.COMMIT, NEW, -1, NOW));
        var complete = TxnMachine.completed(prepared, NOW);

        // When
        var whilePreparing =
                EndTxnRules.decide(prepared, new Caller(7, (short) 0), TransactionResult.COMMIT, NEW, -1, NOW);
        var afterwards = EndTxnRules.decide(complete, new Caller(7, (short) 0), TransactionResult.COMMIT, NEW, -1, NOW);
        var next = EndTxnRules.decide(complete, new Caller(7, (short) 1), TransactionResult.COMMIT, NEW, -1, NOW);
        var early = EndTxnRules.decide(prepared, new Caller(7, (short) 1), TransactionResult.ABORT, NEW, -1, NOW);
        var otherWay = EndTxnRules.decide(complete, new Caller(7, (short) 0), TransactionResult.ABORT, NEW, -1, NOW);

        // Then
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, refusal(whilePreparing));
        assertInstanceOf(Verdict.Keep.class, afterwards);
        assertEquals(Errors.INVALID_TXN_STATE, refusal(next));
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, refusal(early));
        assertEquals(Errors.INVALID_TXN_STATE, refusal(otherWay));
    }

    @Test
    void allowsNewClientsToAbortWithoutPartitions() {
        // When
        var ofNew = change(
                EndTxnRules.decide(initialized(), new Caller(7, (short) 0), TransactionResult.ABORT, NEW, -1, NOW));
        var ofOld = EndTxnRules.decide(initialized(), new Caller(7, (short) 0), TransactionResult.ABORT, OLD, -1, NOW);

        // Then
        assertEquals(TransactionState.PREPARE_ABORT, ofNew.state());
        assertEquals(1, ofNew.producer().epoch());
        assertEquals(NOW, ofNew.startMs());
        assertEquals(Errors.INVALID_TXN_STATE, refusal(ofOld));
    }

    @Test
    void changesTheProducerIdAfterTheLastEpochAndRecognisesARetry() {
        // Given
        var caller = new Caller(7, (short) (Short.MAX_VALUE - 1));
        var last = at(caller.epoch(), TransactionState.ONGOING, NEW);

        // When
        var prepared = change(EndTxnRules.decide(last, caller, TransactionResult.COMMIT, NEW, 8, NOW));
        var complete = TxnMachine.completed(prepared, NOW);
        var retried = EndTxnRules.decide(complete, caller, TransactionResult.COMMIT, NEW, -1, NOW);

        // Then
        assertEquals(Short.MAX_VALUE, prepared.producer().epoch());
        assertEquals(7, prepared.producer().id());
        assertEquals(8, complete.producer().id());
        assertEquals(0, complete.producer().epoch());
        assertInstanceOf(Verdict.Keep.class, retried);
    }

    @Test
    void rejectsPartitionsWhileMarkersAreWritten() {
        // Given
        var prepared = change(
                EndTxnRules.decide(ongoing(OLD), new Caller(7, (short) 0), TransactionResult.ABORT, OLD, -1, NOW));

        // When
        var verdict = TxnMachine.add(prepared, new Caller(7, (short) 0), ONE, OLD, NOW);

        // Then
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, refusal(verdict));
    }

    @Test
    void startsTheNextTransactionOnlyWithItsOwnPartitions() {
        // Given
        var complete = TxnMachine.completed(
                change(EndTxnRules.decide(
                        ongoing(OLD), new Caller(7, (short) 0), TransactionResult.ABORT, OLD, -1, NOW)),
                NOW);
        var other = Set.of(new TopicPartition("u", 3));

        // When
        var next = change(TxnMachine.add(complete, new Caller(7, (short) 0), other, OLD, NOW + 5));

        // Then
        assertEquals(other, next.partitions());
        assertEquals(NOW + 5, next.startMs());
    }

    @Test
    void fencesTheProducerOfATimedOutTransactionAndLetsItRecover() {
        for (var version : List.of(OLD, NEW)) {
            // Given
            var caller = new Caller(7, (short) 0);
            var aborting = TxnMachine.fenced(ongoing(version), NOW);
            var aborted = TxnMachine.completed(aborting, NOW);

            // When
            var early = EndTxnRules.decide(aborting, caller, TransactionResult.COMMIT, version, -1, NOW);
            var late = EndTxnRules.decide(aborted, caller, TransactionResult.COMMIT, version, -1, NOW);
            var recovered = change(TxnMachine.init(aborted, "x", 60_000, caller, -1, NOW));

            // Then
            assertEquals(Errors.PRODUCER_FENCED, refusal(early));
            assertEquals(Errors.PRODUCER_FENCED, refusal(late));
            assertEquals(1, recovered.producer().epoch());
        }
    }

    @Test
    void answersTheAbortOfATimedOutTransactionByClientVersion() {
        // Given
        var caller = new Caller(7, (short) 0);
        var aborted = TxnMachine.completed(TxnMachine.fenced(ongoing(NEW), NOW), NOW);

        // When
        var ofNew = EndTxnRules.decide(aborted, caller, TransactionResult.ABORT, NEW, -1, NOW);
        var ofOld = EndTxnRules.decide(aborted, caller, TransactionResult.ABORT, OLD, -1, NOW);

        // Then
        assertInstanceOf(Verdict.Keep.class, ofNew);
        assertEquals(Errors.PRODUCER_FENCED, refusal(ofOld));
    }

    @Test
    void rejectsTheProducerOfATimedOutTransactionAfterAnotherOneStarted() {
        // Given
        var aborted = TxnMachine.completed(TxnMachine.fenced(ongoing(NEW), NOW), NOW);
        var taken = change(TxnMachine.init(aborted, "x", 60_000, Caller.NEW, -1, NOW));

        // When
        var old = TxnMachine.init(taken, "x", 60_000, new Caller(7, (short) 0), -1, NOW);

        // Then
        assertEquals(2, taken.producer().epoch());
        assertEquals(Errors.PRODUCER_FENCED, refusal(old));
    }

    @Test
    void neverAssignsTheEpochReservedForFencing() {
        // Given a transaction in the last epoch, which the coordinator has aborted
        var caller = new Caller(7, (short) (Short.MAX_VALUE - 1));
        var aborted =
                TxnMachine.completed(TxnMachine.fenced(at(caller.epoch(), TransactionState.ONGOING, NEW), NOW), NOW);

        // When
        var withoutId = TxnMachine.init(aborted, "x", 60_000, caller, -1, NOW);
        var withId = change(TxnMachine.init(aborted, "x", 60_000, caller, 8, NOW));
        var retried = change(TxnMachine.init(withId, "x", 60_000, caller, 9, NOW));

        // Then
        assertInstanceOf(Verdict.NeedsProducerId.class, withoutId);
        assertEquals(8, withId.producer().id());
        assertEquals(0, withId.producer().epoch());
        assertEquals(withId.producer(), retried.producer());
    }

    @Test
    void changesTheProducerIdOfAClientThatEndsATransactionAbortedInTheLastEpoch() {
        // Given
        var caller = new Caller(7, (short) (Short.MAX_VALUE - 1));
        var fenced = TxnMachine.fenced(at(caller.epoch(), TransactionState.ONGOING, NEW), NOW);
        var aborted = TxnMachine.completed(fenced, NOW);

        // When
        var early = EndTxnRules.decide(fenced, caller, TransactionResult.ABORT, NEW, 8, NOW);
        var withoutId = EndTxnRules.decide(aborted, caller, TransactionResult.ABORT, NEW, -1, NOW);
        var withId = change(EndTxnRules.decide(aborted, caller, TransactionResult.ABORT, NEW, 8, NOW));
        var retried = EndTxnRules.decide(withId, caller, TransactionResult.ABORT, NEW, -1, NOW);

        // Then
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, refusal(early));
        assertInstanceOf(Verdict.NeedsProducerId.class, withoutId);
        assertEquals(8, withId.producer().id());
        assertEquals(0, withId.producer().epoch());
        assertEquals(TransactionState.COMPLETE_ABORT, withId.state());
        assertEquals(new Verdict.Keep(withId), retried);
    }

    @Test
    void timesOutOnlyOpenTransactions() {
        // When
        boolean open = ongoing(OLD).timedOut(NOW + 60_001);
        boolean inTime = ongoing(OLD).timedOut(NOW + 60_000);
        boolean empty = initialized().timedOut(NOW + 60_001);

        // Then
        assertEquals(true, open);
        assertEquals(false, inTime);
        assertEquals(false, empty);
    }

    @Test
    void isRestoredCompletelyFromItsRecord() {
        // Given
        var prepared = change(
                EndTxnRules.decide(ongoing(NEW), new Caller(7, (short) 0), TransactionResult.COMMIT, NEW, -1, NOW));
        var serde = new org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde();
        var record = TxnRecords.of(prepared);

        // When
        var read = serde.deserialize(
                java.nio.ByteBuffer.wrap(serde.serializeKey(record)),
                java.nio.ByteBuffer.wrap(serde.serializeValue(record)));

        // Then
        assertEquals(prepared, TxnRecords.txn(read).orElseThrow());
    }

    @Test
    void aNewProducerGetsAnotherIdOnceAfterARecovery() {
        // Given: the transaction began before the recovery, and timed out after it
        var aborted = TxnMachine.completed(TxnMachine.fenced(ongoing(NEW), NOW + 20), NOW + 20);

        // When
        var withoutId = TxnMachine.initAfterRecovery(aborted, 60_000, Caller.NEW, -1, NOW + 10, NOW + 30);
        var next = change(TxnMachine.initAfterRecovery(aborted, 60_000, Caller.NEW, 8, NOW + 10, NOW + 30)
                .orElseThrow());

        // Then
        assertEquals(Optional.of(new Verdict.NeedsProducerId()), withoutId);
        assertEquals(8, next.producer().id());
        assertEquals(Optional.empty(), TxnMachine.initAfterRecovery(next, 60_000, Caller.NEW, 9, NOW + 10, NOW + 40));
        assertEquals(
                Optional.empty(),
                TxnMachine.initAfterRecovery(ongoing(NEW), 60_000, Caller.NEW, 9, NOW + 10, NOW + 40));
    }
}
