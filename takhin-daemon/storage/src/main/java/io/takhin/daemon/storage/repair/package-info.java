/** Rebuilds a damaged log from its intact batches and those of other replicas. */
@NullMarked
package io.takhin.daemon.storage.repair;

import org.jspecify.annotations.NullMarked;
