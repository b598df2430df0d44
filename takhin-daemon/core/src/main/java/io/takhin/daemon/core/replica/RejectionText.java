package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.Rejection;
import java.util.Arrays;

/** The text form of a rejection between nodes: the reason's name, a line break, the message. */
public final class RejectionText {

    private RejectionText() {}

    /** Formats a rejection. */
    public static String of(Rejection rejection) {
        return rejection.reason().name() + "\n" + rejection.message();
    }

    /** Parses a rejection. A reason that only a newer release has becomes INTERNAL. */
    public static Rejection parse(String text) {
        int end = text.indexOf('\n');
        var name = text.substring(0, end);
        var reason = Arrays.stream(Rejection.Reason.values())
                .filter(known -> known.name().equals(name))
                .findFirst()
                .orElse(Rejection.Reason.INTERNAL);
        return new Rejection(reason, text.substring(end + 1));
    }
}
