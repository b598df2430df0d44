/**
 * What the members report about themselves: whether they are reachable, which Raft groups they lead, their lag and
 * their clocks. Start with {@link io.takhin.daemon.cluster.status.MemberMonitor}.
 */
@NullMarked
package io.takhin.daemon.cluster.status;

import org.jspecify.annotations.NullMarked;
