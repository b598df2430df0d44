/** Starts and controls the nodes of system tests. The tests of the command line and the benchmarks use it as well. */
@NullMarked
package io.takhin.daemon.harness;

import org.jspecify.annotations.NullMarked;
