/** Hashes what clients read from a log, so that replicas can be compared. */
@NullMarked
package io.takhin.daemon.storage.digest;

import org.jspecify.annotations.NullMarked;
