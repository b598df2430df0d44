/** Decides which logs to compact, and rewrites their segments. */
@NullMarked
package io.takhin.daemon.storage.compact;

import org.jspecify.annotations.NullMarked;
