/** Reads and writes the files of a Raft log while the node is not running. */
@NullMarked
package io.takhin.raft.file;

import org.jspecify.annotations.NullMarked;
