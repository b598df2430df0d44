/** The programs of {@code .ci/run}: the shards, the report after a build's tests, and the soak run. */
@NullMarked
package io.takhin.testing.ci;

import org.jspecify.annotations.NullMarked;
