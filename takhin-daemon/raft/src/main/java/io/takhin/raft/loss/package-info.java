/**
 * What a replica does about Raft entries that its disk may have lost: while one intact copy of a committed entry
 * exists, the Raft group recovers it or waits for it (docs/design/lost-entries.md).
 */
@NullMarked
package io.takhin.raft.loss;

import org.jspecify.annotations.NullMarked;
