/** A JUnit extension for the tests of applications: {@link io.takhin.junit.TakhinCluster}. */
@NullMarked
package io.takhin.junit;

import org.jspecify.annotations.NullMarked;
