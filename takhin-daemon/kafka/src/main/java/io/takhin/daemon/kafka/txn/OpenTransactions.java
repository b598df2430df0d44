package io.takhin.daemon.kafka.txn;

import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.admin.transaction.TransactionList.Partition;
import io.takhin.common.admin.transaction.TransactionList.Transaction;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.RetriableException;

/** Lists transactions for operators. */
public final class OpenTransactions {

    private static final int SHOWN_MAX = 1000;

    private OpenTransactions() {}

    /**
     * The transactions that this node coordinates and that have not ended, oldest first; at most 1000. Fails with
     * NO_LEADER while a coordinator moves.
     */
    public static CompletableFuture<TransactionList.Reply> of(TxnCoordinator coordinator) {
        return coordinator
                .list()
                .thenApply(all -> new TransactionList.Reply(all.stream()
                        .filter(txn -> !txn.partitions().isEmpty())
                        .sorted(Comparator.comparingLong(Txn::startMs))
                        .limit(SHOWN_MAX)
                        .map(OpenTransactions::shown)
                        .toList()))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translated(failure)));
    }

    private static Throwable translated(Throwable failure) {
        return TxnErrors.of(failure).exception() instanceof RetriableException
                ? TakhinException.of(ErrorCode.NO_LEADER, "a transaction coordinator is moving or loading", failure)
                : failure;
    }

    private static Transaction shown(Txn txn) {
        return new Transaction(
                txn.id(),
                txn.producer().id(),
                txn.state().stateName(),
                txn.startMs(),
                txn.timeoutMs(),
                txn.partitions().stream()
                        .map(partition -> new Partition(partition.topic(), partition.partition()))
                        .sorted(Comparator.comparing(Partition::topic).thenComparingInt(Partition::partition))
                        .toList());
    }
}
