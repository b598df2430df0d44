/** Metadata stores: in a Chronicle Map file, and only on the heap. */
@NullMarked
package io.takhin.daemon.metadata;

import org.jspecify.annotations.NullMarked;
