/** The Raft server of a node, and its replica of each Raft group. */
@NullMarked
package io.takhin.raft.group;

import org.jspecify.annotations.NullMarked;
