/** Storage of metadata: the command log and the materialised state. */
@NullMarked
package io.takhin.daemon.port.metadata;

import org.jspecify.annotations.NullMarked;
