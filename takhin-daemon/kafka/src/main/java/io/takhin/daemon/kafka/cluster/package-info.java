/** APIs for brokers, topics' partitions, leaders, voters and log directories. */
@NullMarked
package io.takhin.daemon.kafka.cluster;

import org.jspecify.annotations.NullMarked;
