/** Certificates and keys in PEM, and the TLS settings derived from them. */
@NullMarked
package io.takhin.daemon.tls;

import org.jspecify.annotations.NullMarked;
