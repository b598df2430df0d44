package io.takhin.common.admin.metrics;

import io.takhin.common.json.Doc;

@Doc("A node's counters for a topic since its start, and its current state there.")
public record TopicMetrics(
        @Doc("Its name.") String name,
        @Doc("The number of partitions.") int partitions,

        @Doc("The number of partitions that the node leads.")
        int leads,

        @Doc("Size of its segments on the node, in bytes.") long sizeBytes,

        @Doc("Append requests to a partition, including refused ones.")
        long appends,

        @Doc("Append requests that were refused, failed, or whose outcome is unknown.")
        long appendErrors,

        @Doc("Records appended through the node.") long recordsIn,
        @Doc("Bytes of batches appended through the node.") long bytesIn,

        @Doc("Read requests to a partition, including refused and empty ones.")
        long reads,

        @Doc("Read requests that were refused or failed.") long readErrors,
        @Doc("Bytes of batches read from the node.") long bytesOut,

        @Doc("Size of the segments of the partitions that the node leads, in bytes.")
        long ledBytes,

        @Doc("Records that have violated the topic's schema.validation, whether they were refused or only counted.")
        long schemaViolations) {}
