/** File system functions that several adapters share. */
@NullMarked
package io.takhin.daemon.file;

import org.jspecify.annotations.NullMarked;
