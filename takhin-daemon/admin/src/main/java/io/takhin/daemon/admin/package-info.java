/** The server of the admin RPC: HTTP requests are handled through the backend port. */
@NullMarked
package io.takhin.daemon.admin;

import org.jspecify.annotations.NullMarked;
