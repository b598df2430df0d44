/** Logins with tokens of an identity provider (KIP-768). Loaded only if one is configured. */
@NullMarked
package io.takhin.daemon.security.oidc;

import org.jspecify.annotations.NullMarked;
