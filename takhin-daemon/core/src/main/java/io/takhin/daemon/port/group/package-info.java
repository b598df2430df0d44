/** Administration of consumer groups. */
@NullMarked
package io.takhin.daemon.port.group;

import org.jspecify.annotations.NullMarked;
