/** The schema registry of a node: it follows the topic {@code _schemas}, and appends the decided changes. */
@NullMarked
package io.takhin.daemon.registry;

import org.jspecify.annotations.NullMarked;
