/** Nodes in child processes. The extension and takhin's own tests share this package; it is not a stable API. */
@NullMarked
package io.takhin.junit.process;

import org.jspecify.annotations.NullMarked;
