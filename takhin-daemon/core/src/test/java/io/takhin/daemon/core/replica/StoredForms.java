package io.takhin.daemon.core.replica;

import io.takhin.common.json.RecordJson;
import java.nio.ByteBuffer;

/** Commands and images as a data group stores them. */
final class StoredForms {

    private StoredForms() {}

    /** The entry of the Raft log that has a command. */
    static ByteBuffer entry(DataCommand command) {
        var json = RecordJson.toBytes(command);
        return ByteBuffer.allocate(1 + json.length)
                .put(DataMachine.COMMAND)
                .put(json)
                .flip();
    }

    /** An image that was written to a snapshot and read again. */
    static DataGroupImage reloaded(DataGroupImage image) {
        var snapshot = RecordJson.toBytes(DataSnapshot.of(image));
        return RecordJson.read(snapshot, DataSnapshot.class, RecordJson.Unknown.IGNORE)
                .image();
    }
}
