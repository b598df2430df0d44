/**
 * Rebuilds a damaged log: a {@code Repair} from one intact replica, or a {@code Salvage} from what is left. Both write
 * a {@code RebuiltLog}.
 */
@NullMarked
package io.takhin.daemon.storage.repair;

import org.jspecify.annotations.NullMarked;
