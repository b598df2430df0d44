/** The checks of the client probe that use Kafka's protocol: listeners, coordinators and transactions. */
@NullMarked
package io.takhin.daemon.kafka.probe;

import org.jspecify.annotations.NullMarked;
