/** One Raft group on this node: its replica, client, submitter and leadership. */
@NullMarked
package io.takhin.daemon.cluster.group;

import org.jspecify.annotations.NullMarked;
