/** What the tests of several modules share. */
@NullMarked
package io.takhin.testing;

import org.jspecify.annotations.NullMarked;
