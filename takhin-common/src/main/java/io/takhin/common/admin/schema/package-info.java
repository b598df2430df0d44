/** The admin methods of the built-in schema registry. */
@NullMarked
package io.takhin.common.admin.schema;

import org.jspecify.annotations.NullMarked;
