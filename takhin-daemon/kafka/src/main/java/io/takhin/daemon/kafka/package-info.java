/** Serves Kafka's protocol through the {@link io.takhin.daemon.port.Backend} port. */
@NullMarked
package io.takhin.daemon.kafka;

import org.jspecify.annotations.NullMarked;
