/** The daemon's log: its formats and its last lines. */
@NullMarked
package io.takhin.daemon.app.logging;

import org.jspecify.annotations.NullMarked;
