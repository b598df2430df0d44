/**
 * Changes of a cluster's members: an operator's request becomes a plan, which the metadata leader carries out one voter
 * at a time. Start with {@link io.takhin.daemon.cluster.membership.MembershipRequests}.
 */
@NullMarked
package io.takhin.daemon.cluster.membership;

import org.jspecify.annotations.NullMarked;
