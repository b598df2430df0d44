/** One partition's log: its manifest, and how it is appended to, read, committed and opened. */
@NullMarked
package io.takhin.daemon.storage.log;

import org.jspecify.annotations.NullMarked;
