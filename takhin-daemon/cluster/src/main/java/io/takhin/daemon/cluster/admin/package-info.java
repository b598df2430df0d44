/** Operator requests to a cluster, and the tasks that each member runs by itself. */
@NullMarked
package io.takhin.daemon.cluster.admin;

import org.jspecify.annotations.NullMarked;
