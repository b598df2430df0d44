/** Counts requests to the backend, reads the state of process and disk, and formats the metrics. */
@NullMarked
package io.takhin.daemon.metrics;

import org.jspecify.annotations.NullMarked;
