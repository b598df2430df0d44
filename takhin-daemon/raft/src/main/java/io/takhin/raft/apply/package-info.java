/** Applying committed entries to the state of a Raft group. */
@NullMarked
package io.takhin.raft.apply;

import org.jspecify.annotations.NullMarked;
