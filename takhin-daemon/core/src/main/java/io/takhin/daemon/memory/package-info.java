/** Limits on heap memory for data from clients and other nodes: one pool per kind of consumer. */
@NullMarked
package io.takhin.daemon.memory;

import org.jspecify.annotations.NullMarked;
