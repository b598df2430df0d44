/**
 * The format of backups in an {@link io.takhin.common.store.ObjectStore}, and everything that reads it. The format is
 * specified in docs/reference/backup-format.md.
 */
@NullMarked
package io.takhin.common.backup;

import org.jspecify.annotations.NullMarked;
