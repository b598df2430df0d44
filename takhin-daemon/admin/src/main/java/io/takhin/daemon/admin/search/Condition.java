package io.takhin.daemon.admin.search;

import java.nio.ByteBuffer;

/** A condition for one key, value or header. Used by one thread. */
@FunctionalInterface
interface Condition {

    /** Tests the bytes between the position and the limit, and changes neither. */
    boolean holds(ByteBuffer bytes);

    /** A fast condition that holds for a whole record, as it is stored, whenever this one holds for a part of it. */
    default Condition required() {
        return _ -> true;
    }

    default Condition or(Condition other) {
        return bytes -> holds(bytes) || other.holds(bytes);
    }
}
