/** The transaction coordinator: our own shards on Kafka's coordinator runtime, in Kafka's record format. */
@NullMarked
package io.takhin.daemon.kafka.txn;

import org.jspecify.annotations.NullMarked;
