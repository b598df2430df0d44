/** Users, permissions, tokens and certificates as part of the metadata, and the pure functions that change them. */
@NullMarked
package io.takhin.daemon.core.security;

import org.jspecify.annotations.NullMarked;
