package io.takhin.daemon.kafka.share;

import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;

/**
 * What a member asks of one partition.
 *
 * @param batchSize the preferred number of records that are acknowledged together
 * @param bytesMin nothing is acquired while fewer bytes can be read
 * @param atLeastOneBatch whether the first batch may exceed {@code bytesMax} (KIP-74)
 */
record Demand(
        ShareAcquireMode mode, int batchSize, int recordsMax, int bytesMin, int bytesMax, boolean atLeastOneBatch) {}
