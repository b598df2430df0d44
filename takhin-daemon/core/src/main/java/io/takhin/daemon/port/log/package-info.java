/** Partition logs: their interfaces, requests and results. */
@NullMarked
package io.takhin.daemon.port.log;

import org.jspecify.annotations.NullMarked;
