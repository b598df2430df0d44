/** Recovery of a cluster that has lost nodes, and offline inspection of a stopped node's directory. */
@NullMarked
package io.takhin.daemon.cluster.recover;

import org.jspecify.annotations.NullMarked;
