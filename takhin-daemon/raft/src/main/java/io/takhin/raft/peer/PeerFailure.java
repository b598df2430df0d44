package io.takhin.raft.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * A peer's failure to answer: {@code u8 reason | text in UTF-8}. Two reasons have their own exceptions, because the
 * caller handles them differently; all others are a {@link PeerRefusalException}.
 */
final class PeerFailure {

    private static final byte OTHER = 0;
    private static final byte GROUP_MISMATCH = 1;
    private static final byte NOT_READY = 2;

    /** Maximum length in characters. */
    private static final int TEXT_MAX = 4 << 10;

    private PeerFailure() {}

    static byte[] bytes(Throwable failure) {
        var message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        var text = message.substring(0, Math.min(message.length(), TEXT_MAX)).getBytes(StandardCharsets.UTF_8);
        var bytes = new byte[1 + text.length];
        bytes[0] = switch (failure) {
            case GroupMismatchException _, UnknownRaftGroupException _ -> GROUP_MISMATCH;
            case ServerNotReadyException _, PeerNotReadyException _ -> NOT_READY;
            default -> OTHER;
        };
        System.arraycopy(text, 0, bytes, 1, text.length);
        return bytes;
    }

    static IOException of(byte[] bytes) {
        if (bytes.length == 0) {
            return new PeerRefusalException("no reason given");
        }
        var text = new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8);
        return switch (bytes[0]) {
            case GROUP_MISMATCH -> new UnknownRaftGroupException(text);
            case NOT_READY -> new PeerNotReadyException(text);
            default -> new PeerRefusalException(text);
        };
    }
}
