/** The methods for consumer groups. */
@NullMarked
package io.takhin.daemon.admin.group;

import org.jspecify.annotations.NullMarked;
