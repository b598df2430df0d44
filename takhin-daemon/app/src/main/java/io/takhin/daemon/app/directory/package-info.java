/** The data directory: its lock, format, volumes and small files, and its preparation for a cluster's first node. */
@NullMarked
package io.takhin.daemon.app.directory;

import org.jspecify.annotations.NullMarked;
