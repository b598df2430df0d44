/**
 * Decisions that all replicas of a data group make in the same way: which batches are appended, at which offsets, and
 * which are retries.
 */
@NullMarked
package io.takhin.daemon.core.replica;

import org.jspecify.annotations.NullMarked;
