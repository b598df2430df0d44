package io.takhin.cli.record.produce;

/**
 * A finished batch.
 *
 * @param writer the writer that sends it
 * @param ticket its id on the stream, increasing
 * @param inputBytes size of the keys and values of its records
 */
record PendingBatch(TopicWriter writer, long ticket, int partition, byte[] bytes, int records, long inputBytes) {}
