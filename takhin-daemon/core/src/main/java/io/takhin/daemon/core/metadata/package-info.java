/** The metadata of the cluster, and the pure functions that change it. */
@NullMarked
package io.takhin.daemon.core.metadata;

import org.jspecify.annotations.NullMarked;
