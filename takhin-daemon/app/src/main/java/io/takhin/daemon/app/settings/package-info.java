/** Converts sections of the configuration, and the files that they name, to the options of adapters. */
@NullMarked
package io.takhin.daemon.app.settings;

import org.jspecify.annotations.NullMarked;
