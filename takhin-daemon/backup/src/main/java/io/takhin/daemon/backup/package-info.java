/**
 * A node's part in backups: consistent cuts, the continuous backup, and restore points before deletions. The format and
 * the writer of restore points are in {@link io.takhin.common.backup}.
 */
@NullMarked
package io.takhin.daemon.backup;

import org.jspecify.annotations.NullMarked;
