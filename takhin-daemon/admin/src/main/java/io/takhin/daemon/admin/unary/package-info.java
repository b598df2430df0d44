/** The topic methods of the admin RPC, one handler each. */
@NullMarked
package io.takhin.daemon.admin.unary;

import org.jspecify.annotations.NullMarked;
