package io.takhin.raft.peer;

import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A received frame. A message parsed from it refers to its bytes.
 *
 * @param kind the kind of its message
 * @param call the call id
 * @param body the message's bytes, not shared with other frames
 * @param memory the memory charged for it
 */
record PeerFrame(PeerFrameType kind, long call, byte[] body, FrameMemory.Charge memory) {

    /**
     * Parses the message. Its byte strings are views of the frame's bytes, so an entry's payload is not copied. A
     * request whose objects are larger than its bytes first waits for their memory.
     *
     * @throws IOException if it is malformed
     */
    <T> T message(Parser<T> parser) throws IOException {
        int parsedBytes = MessageObjects.check(body, parser, MessageObjects.MAX) * MessageObjects.HEAP_BYTES;
        if (parsedBytes > body.length && kind != PeerFrameType.ANSWER) {
            memory.add(parsedBytes);
        }
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        input.enableAliasing(true);
        return parser.parseFrom(input);
    }

    /** Releases the frame's memory, once its request is answered or its answer is handled. Idempotent. */
    void release() {
        memory.release();
    }
}
