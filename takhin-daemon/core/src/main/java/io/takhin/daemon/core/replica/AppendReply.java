package io.takhin.daemon.core.replica;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The outcome of each item of an {@link AppendEntry}. Per item:
 *
 * <pre>
 * u8 0 (appended) or 1 (duplicate) | i64 base offset | i64 end offset | i64 start offset
 * u8 2 (refused) | i32 length | reason and message in UTF-8
 * </pre>
 *
 * <p>An entry that was skipped is answered with a {@link CommandReply} instead. STORAGE_FAILED says that the entry is
 * committed while the leader's replica is offline: it is not known yet whether the records are in the partition's log.
 */
public final class AppendReply {

    private static final byte APPENDED = 0;
    private static final byte DUPLICATE = 1;
    private static final byte REFUSED = 2;
    private static final byte JSON = '{';

    private AppendReply() {}

    /** The reply for a single successful append. */
    public static byte[] of(Appended done) {
        return toBytes(List.of(Outcome.done(done)));
    }

    /** Serializes the outcomes, none of which may be unknown. */
    public static byte[] toBytes(List<Outcome<Appended>> outcomes) {
        int size = 0;
        for (var outcome : outcomes) {
            size += outcome instanceof Outcome.Rejected<Appended>(var rejection) ? 5 + utf8(rejection).length : 25;
        }
        var bytes = ByteBuffer.allocate(size);
        outcomes.forEach(outcome -> write(bytes, outcome));
        return bytes.array();
    }

    private static void write(ByteBuffer bytes, Outcome<Appended> outcome) {
        switch (outcome) {
            case Outcome.Done<Appended>(var done) ->
                bytes.put(done.duplicate() ? DUPLICATE : APPENDED)
                        .putLong(done.baseOffset())
                        .putLong(done.endOffsetExclusive())
                        .putLong(done.startOffset());
            case Outcome.Rejected<Appended>(var rejection) -> {
                var message = utf8(rejection);
                bytes.put(REFUSED).putInt(message.length).put(message);
            }
            case Outcome.Unknown<Appended> unknown ->
                throw new IllegalArgumentException("the outcome is unknown: " + unknown);
        }
    }

    /** Parses the outcomes of {@code items} items; they have no append times. */
    public static List<Outcome<Appended>> read(ByteBuffer bytes, int items) {
        if (bytes.hasRemaining() && bytes.get(bytes.position()) == JSON) {
            var json = new byte[bytes.remaining()];
            bytes.get(json);
            var skipped = RecordJson.read(json, CommandReply.class, RecordJson.Unknown.IGNORE)
                    .outcome()
                    .<Appended>flatMap(
                            reply -> new Outcome.Unknown<>("entry " + reply.index() + " was answered like a command"));
            return Collections.nCopies(items, skipped);
        }
        var outcomes = new ArrayList<Outcome<Appended>>(items);
        while (bytes.hasRemaining()) {
            byte kind = bytes.get();
            outcomes.add(
                    kind == REFUSED
                            ? refused(bytes)
                            : Outcome.done(new Appended(
                                    bytes.getLong(), bytes.getLong(), -1, bytes.getLong(), kind == DUPLICATE)));
        }
        return outcomes;
    }

    private static Outcome<Appended> refused(ByteBuffer bytes) {
        var message = new byte[bytes.getInt()];
        bytes.get(message);
        var rejection = RejectionText.parse(new String(message, StandardCharsets.UTF_8));
        return rejection.reason() == Rejection.Reason.STORAGE_FAILED
                ? new Outcome.Unknown<>(rejection.message())
                : new Outcome.Rejected<>(rejection);
    }

    private static byte[] utf8(Rejection rejection) {
        return RejectionText.of(rejection).getBytes(StandardCharsets.UTF_8);
    }
}
