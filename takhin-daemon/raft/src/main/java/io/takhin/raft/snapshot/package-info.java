/** Durable snapshots of the replicated state. */
@NullMarked
package io.takhin.raft.snapshot;

import org.jspecify.annotations.NullMarked;
