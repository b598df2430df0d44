/** The backoff and the log lines of all background tasks that are repeated until they succeed. */
@NullMarked
package io.takhin.daemon.retry;

import org.jspecify.annotations.NullMarked;
