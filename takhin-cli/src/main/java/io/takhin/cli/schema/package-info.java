/** The commands for the schema registry, and the schemas that {@code produce} and {@code consume} use. */
@NullMarked
package io.takhin.cli.schema;

import org.jspecify.annotations.NullMarked;
