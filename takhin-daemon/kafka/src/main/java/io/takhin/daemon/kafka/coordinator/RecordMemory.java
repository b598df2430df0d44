package io.takhin.daemon.kafka.coordinator;

import java.nio.ByteBuffer;

/** Estimates how much memory a coordinator needs for the state in a record. */
@FunctionalInterface
public interface RecordMemory {

    /** The estimate in bytes. Must not move the positions of the buffers. */
    int bytes(ByteBuffer key, ByteBuffer value);
}
