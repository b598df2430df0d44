/** The leader's checks of record batches before they are proposed. */
@NullMarked
package io.takhin.daemon.storage.validate;

import org.jspecify.annotations.NullMarked;
