package io.takhin.daemon.cluster.propose;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.RejectionText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The answer to a node that forwarded an entry to the leader:
 *
 * <pre>
 * u8 0 | the result of applying it
 * u8 1 | reason and message in UTF-8      refused
 * u8 2 | message in UTF-8                 unknown
 * </pre>
 */
public final class ProposalReply {

    private static final byte DONE = 0;
    private static final byte REJECTED = 1;
    private static final byte UNKNOWN = 2;

    private ProposalReply() {}

    /** Serializes an outcome. */
    public static byte[] toBytes(Outcome<byte[]> outcome) {
        return switch (outcome) {
            case Outcome.Done<byte[]>(var reply) -> bytes(DONE, reply);
            case Outcome.Rejected<byte[]>(var rejection) ->
                bytes(REJECTED, RejectionText.of(rejection).getBytes(StandardCharsets.UTF_8));
            case Outcome.Unknown<byte[]>(var message) -> bytes(UNKNOWN, message.getBytes(StandardCharsets.UTF_8));
        };
    }

    private static byte[] bytes(byte kind, byte[] content) {
        return ByteBuffer.allocate(1 + content.length).put(kind).put(content).array();
    }

    /** Parses an outcome. */
    public static Outcome<byte[]> read(byte[] answer) {
        var content = Arrays.copyOfRange(answer, 1, answer.length);
        return switch (answer[0]) {
            case DONE -> Outcome.done(content);
            case REJECTED -> new Outcome.Rejected<>(RejectionText.parse(new String(content, StandardCharsets.UTF_8)));
            default -> new Outcome.Unknown<>(new String(content, StandardCharsets.UTF_8));
        };
    }
}
