package io.takhin.daemon.app.settings;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.kafka.txn.TxnSettings;

/** Checks the settings of the group coordinator, and converts those of the transaction coordinator. */
public final class CoordinatorOptions {

    private CoordinatorOptions() {}

    /**
     * Refuses contradictory settings.
     *
     * @throws TakhinException with USAGE, naming the key
     */
    public static void check(ConsumerGroupsConfig groups) {
        if (groups.minSessionTimeout().compareTo(groups.maxSessionTimeout()) > 0) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "groups.minSessionTimeout: " + groups.minSessionTimeout().toMillis()
                            + " ms is more than groups.maxSessionTimeout, "
                            + groups.maxSessionTimeout().toMillis() + " ms");
        }
        if (groups.heartbeatInterval().compareTo(groups.sessionTimeout()) >= 0) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "groups.heartbeatInterval: " + groups.heartbeatInterval().toMillis()
                            + " ms is not less than groups.sessionTimeout, "
                            + groups.sessionTimeout().toMillis() + " ms");
        }
    }

    public static TxnSettings transactions(Configuration configuration) {
        var transactions = configuration.transactions();
        var usual = TxnSettings.defaults();
        return new TxnSettings(
                transactions.partitions(),
                usual.segmentBytes(),
                configuration.storage().maxTransactionTimeout(),
                usual.timeoutCheckInterval(),
                transactions.idExpiration(),
                usual.idExpirationCheckInterval(),
                usual.appendTimeout(),
                usual.concurrentWait(),
                usual.markerRetry(),
                usual.threads());
    }
}
