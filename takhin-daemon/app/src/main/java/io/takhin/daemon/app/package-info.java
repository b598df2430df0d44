/** Assembles the daemon: the only package that depends on several adapters. */
@NullMarked
package io.takhin.daemon.app;

import org.jspecify.annotations.NullMarked;
