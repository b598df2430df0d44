/** Callers and their permissions. */
@NullMarked
package io.takhin.daemon.port.security;

import org.jspecify.annotations.NullMarked;
