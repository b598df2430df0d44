/** Obtains, renews and reloads the certificates that a node presents. */
@NullMarked
package io.takhin.daemon.app.certificate;

import org.jspecify.annotations.NullMarked;
