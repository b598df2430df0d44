/**
 * Shared parts of the group, share and transaction coordinators: their state is stored as records of a compacted topic,
 * through the backend.
 */
@NullMarked
package io.takhin.daemon.kafka.coordinator;

import org.jspecify.annotations.NullMarked;
