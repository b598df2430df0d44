/** The partition logs of a node: which exist, which are open, and their background tasks. */
@NullMarked
package io.takhin.daemon.storage;

import org.jspecify.annotations.NullMarked;
