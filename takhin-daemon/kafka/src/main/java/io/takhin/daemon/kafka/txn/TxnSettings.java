package io.takhin.daemon.kafka.txn;

import java.time.Duration;

/**
 * Settings of transactions. The defaults are Kafka's, except for the interval of the timeout check: Kafka's 10 s would
 * block read-committed consumers unnecessarily.
 *
 * @param partitions number of partitions of {@code __transaction_state} when it is created, 1 or more
 * @param segmentBytes its segment size
 * @param timeoutMax maximum timeout that a producer may request
 * @param timeoutCheckInterval how often to check for transactions past their timeout
 * @param idExpiration how long an unused transactional id is kept
 * @param idExpirationCheckInterval how often to check for unused ids
 * @param appendTimeout timeout for writing a change of a transaction
 * @param concurrentWait how long a request waits for the previous transaction to complete
 * @param markerRetry shortest delay before retrying to write a marker
 * @param threads number of threads of the coordinator
 */
public record TxnSettings(
        int partitions,
        int segmentBytes,
        Duration timeoutMax,
        Duration timeoutCheckInterval,
        Duration idExpiration,
        Duration idExpirationCheckInterval,
        Duration appendTimeout,
        Duration concurrentWait,
        Duration markerRetry,
        int threads) {

    public static TxnSettings defaults() {
        return new TxnSettings(
                50,
                100 << 20,
                Duration.ofMinutes(15),
                Duration.ofSeconds(1),
                Duration.ofDays(7),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                Duration.ofMillis(100),
                2);
    }
}
