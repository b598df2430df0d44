/**
 * The backend of a standalone node: one thread owns the metadata, a few threads own the partition logs, and a command
 * log persists the metadata.
 */
@NullMarked
package io.takhin.daemon.direct;

import org.jspecify.annotations.NullMarked;
