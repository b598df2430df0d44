/** The Kafka listener: connections, frames, order of responses, limits. Independent of the individual APIs. */
@NullMarked
package io.takhin.daemon.kafka.net;

import org.jspecify.annotations.NullMarked;
