/** Restores a backup into an empty data directory, and rehearses that. */
@NullMarked
package io.takhin.daemon.app.restore;

import org.jspecify.annotations.NullMarked;
