/** Applying committed entries: decisions, their effects on partition logs, and recovery of replicas. */
@NullMarked
package io.takhin.daemon.cluster.apply;

import org.jspecify.annotations.NullMarked;
