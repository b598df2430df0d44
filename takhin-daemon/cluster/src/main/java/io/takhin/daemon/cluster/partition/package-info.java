/** Requests to partitions: location, append, read, offset lookup and trim. */
@NullMarked
package io.takhin.daemon.cluster.partition;

import org.jspecify.annotations.NullMarked;
