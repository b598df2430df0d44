/**
 * Where the leaders of Raft groups are: automatic balancing, and an operator's transfers and drains. Start with
 * {@link io.takhin.daemon.cluster.leadership.LeaderBalancer}.
 */
@NullMarked
package io.takhin.daemon.cluster.leadership;

import org.jspecify.annotations.NullMarked;
