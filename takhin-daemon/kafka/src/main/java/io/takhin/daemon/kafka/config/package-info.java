/** APIs that describe and change configs. */
@NullMarked
package io.takhin.daemon.kafka.config;

import org.jspecify.annotations.NullMarked;
