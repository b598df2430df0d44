/** The methods for users, permissions, tokens and certificates. */
@NullMarked
package io.takhin.daemon.admin.security;

import org.jspecify.annotations.NullMarked;
