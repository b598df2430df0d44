/** Commands for the snapshots of Raft groups. */
@NullMarked
package io.takhin.cli.snapshot;

import org.jspecify.annotations.NullMarked;
