/** A Testcontainers module for the image of takhin: {@link io.takhin.testcontainers.TakhinContainer}. */
@NullMarked
package io.takhin.testcontainers;

import org.jspecify.annotations.NullMarked;
