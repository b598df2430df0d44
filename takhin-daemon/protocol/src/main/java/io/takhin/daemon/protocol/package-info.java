/** What the Kafka listener and the mirror both need of Kafka's protocol. */
@NullMarked
package io.takhin.daemon.protocol;

import org.jspecify.annotations.NullMarked;
