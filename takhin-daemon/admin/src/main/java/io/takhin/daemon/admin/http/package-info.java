/**
 * A small HTTP/1.1 server with one virtual thread for each connection, a limit for every size and a deadline for every
 * wait.
 */
@NullMarked
package io.takhin.daemon.admin.http;

import org.jspecify.annotations.NullMarked;
