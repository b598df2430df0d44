package io.takhin.daemon.admin.notify;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.ConsumerLag;
import io.takhin.common.config.Amounts;
import java.util.regex.Pattern;

/**
 * A problem as webhooks get it.
 *
 * @param key the same for as long as the problem lasts, on every node: its code, and after a space its node or consumer
 *     group
 */
public record Alert(String key, boolean isWarning, String message, String nextStep) {
    /** The code for the lag of a consumer group, which is not a problem of the health. */
    public static final String LAG = "consumer-lag";

    private static final Pattern NODE = Pattern.compile("node (\\d+)\\b");

    private static final Pattern SHARE_GROUP =
            Pattern.compile("share group .*? (can drop|has dropped)", Pattern.DOTALL);

    static Alert of(Health.Reason reason) {
        return new Alert(reason.code() + subject(reason), reason.isWarning(), reason.message(), reason.nextStep());
    }

    private static String subject(Health.Reason reason) {
        // A standing warning must hide neither the losses of its share group nor those of another one.
        var group = SHARE_GROUP.matcher(reason.message());
        if (reason.is(Problem.DEAD_LETTERS_DROPPED) && group.find()) {
            return " " + shortened(group.group(), 300);
        }
        // A failing webhook is reported by whichever node has to send.
        var node = NODE.matcher(reason.message());
        return node.lookingAt() && !reason.is(Problem.WEBHOOK_FAILING) ? " " + node.group(1) : "";
    }

    static Alert of(ConsumerLag lag) {
        return new Alert(
                LAG + " " + shortened(lag.group(), 255),
                false,
                "consumer group " + shortened(lag.group(), 255) + " lags by " + Amounts.time(lag.ageMs()) + " ("
                        + Amounts.count(lag.records(), "record") + ") in topic " + lag.topic(),
                "Check its consumers with takhin group describe. If it no longer reads the topic, run takhin group"
                        + " delete-offsets.");
    }

    static String code(String key) {
        return key.split(" ", 2)[0];
    }

    static String shortened(String text, int chars) {
        return text.length() <= chars ? text : text.substring(0, chars - 3) + "...";
    }
}
