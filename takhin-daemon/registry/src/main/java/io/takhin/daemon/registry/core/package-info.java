/** The state of the schema registry, and the pure decisions about its changes. */
@NullMarked
package io.takhin.daemon.registry.core;

import org.jspecify.annotations.NullMarked;
