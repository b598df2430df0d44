package io.takhin.daemon.kafka.fetch;

import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/**
 * A consumer's position in a partition.
 *
 * @param offset the next offset to read
 * @param bytesMax maximum number of bytes to return
 * @param currentLeaderEpoch the latest leader epoch that the consumer knows, -1 for none (KIP-320)
 */
record FetchPosition(long offset, int bytesMax, int currentLeaderEpoch) {

    static FetchPosition of(FetchPartition data) {
        return new FetchPosition(data.fetchOffset(), data.partitionMaxBytes(), data.currentLeaderEpoch());
    }
}
