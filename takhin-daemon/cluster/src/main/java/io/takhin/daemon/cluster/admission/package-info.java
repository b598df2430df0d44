/**
 * Which processes may take part in a cluster: the founding, joining, and the refusal of nodes that were removed, wiped,
 * copied or restored. Start with {@link io.takhin.daemon.cluster.admission.PeerRegistry}.
 */
@NullMarked
package io.takhin.daemon.cluster.admission;

import org.jspecify.annotations.NullMarked;
