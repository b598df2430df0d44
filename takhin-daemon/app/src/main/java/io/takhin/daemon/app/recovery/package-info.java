/** Inspects, recovers and resets the data directories of stopped nodes. */
@NullMarked
package io.takhin.daemon.app.recovery;

import org.jspecify.annotations.NullMarked;
