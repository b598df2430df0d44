/** Proposing entries to Raft groups, locally or through the leader. */
@NullMarked
package io.takhin.daemon.cluster.propose;

import org.jspecify.annotations.NullMarked;
