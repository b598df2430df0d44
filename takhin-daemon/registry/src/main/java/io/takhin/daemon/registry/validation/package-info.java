/** Checks the schemas of the records that clients append. */
@NullMarked
package io.takhin.daemon.registry.validation;

import org.jspecify.annotations.NullMarked;
