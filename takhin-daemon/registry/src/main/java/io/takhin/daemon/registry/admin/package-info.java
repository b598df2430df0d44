/** The methods of the admin RPC for schemas. */
@NullMarked
package io.takhin.daemon.registry.admin;

import org.jspecify.annotations.NullMarked;
