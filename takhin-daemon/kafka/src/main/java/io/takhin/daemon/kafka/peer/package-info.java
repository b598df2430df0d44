/** Kafka requests between nodes. */
@NullMarked
package io.takhin.daemon.kafka.peer;

import org.jspecify.annotations.NullMarked;
