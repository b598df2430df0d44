/** Decides which nodes have replicas of which data groups. */
@NullMarked
package io.takhin.daemon.core.placement;

import org.jspecify.annotations.NullMarked;
