/** Compares replicas. */
@NullMarked
package io.takhin.daemon.cluster.verify;

import org.jspecify.annotations.NullMarked;
