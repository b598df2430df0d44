/** The daemon's log: its formats, its last lines, and a histogram of a heap that is nearly full. */
@NullMarked
package io.takhin.daemon.app.logging;

import org.jspecify.annotations.NullMarked;
