/** The interfaces between protocol handlers and backends. */
@NullMarked
package io.takhin.daemon.port;

import org.jspecify.annotations.NullMarked;
