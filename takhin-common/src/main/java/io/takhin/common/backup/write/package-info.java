/** Writes restore points: for a cluster's continuous backup, and for {@code takhin backup create}. */
@NullMarked
package io.takhin.common.backup.write;

import org.jspecify.annotations.NullMarked;
