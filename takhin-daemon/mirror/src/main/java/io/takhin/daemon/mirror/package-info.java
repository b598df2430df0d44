/** Mirrors: copies topics of another cluster with their offsets, as a Kafka client of that cluster. */
@NullMarked
package io.takhin.daemon.mirror;

import org.jspecify.annotations.NullMarked;
