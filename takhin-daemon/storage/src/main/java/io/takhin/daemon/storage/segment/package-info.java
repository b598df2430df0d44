/** One segment: its description with a checksum, its indexes, and reading and writing its file. */
@NullMarked
package io.takhin.daemon.storage.segment;

import org.jspecify.annotations.NullMarked;
