/** Consumer groups: Kafka's group coordinator on top of the backend, and the handlers of its APIs. */
@NullMarked
package io.takhin.daemon.kafka.group;

import org.jspecify.annotations.NullMarked;
