/** Data groups with replicas on some of the nodes: planning, moving, opening and closing them. */
@NullMarked
package io.takhin.daemon.cluster.placement;

import org.jspecify.annotations.NullMarked;
