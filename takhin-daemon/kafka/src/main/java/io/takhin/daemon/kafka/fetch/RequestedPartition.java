package io.takhin.daemon.kafka.fetch;

/** A partition in a Fetch request and the position to read from. */
record RequestedPartition(FetchKey key, FetchPosition position) {}
