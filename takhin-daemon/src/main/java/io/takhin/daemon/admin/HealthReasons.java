package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.config.Limit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Keeps the reasons of the health readable, however many nodes and partitions have a problem. */
final class HealthReasons {

    @Limit(of = "Reasons of the health with the same code", value = "one more reason gives the number of the others")
    static final int PER_CODE_MAX = 5;

    @Limit(of = "Characters of a reason of the health", value = "the message is cut off")
    static final int CHARS_MAX = 600;

    private HealthReasons() {}

    /** The first reasons of each code, in their order, with shortened messages. */
    static List<Health.Reason> bounded(List<Health.Reason> reasons) {
        var counts = new LinkedHashMap<String, Integer>();
        var shown = new ArrayList<Health.Reason>();
        for (var reason : reasons) {
            if (counts.merge(reason.code(), 1, Integer::sum) <= PER_CODE_MAX) {
                shown.add(new Health.Reason(reason.code(), shortened(reason.message())));
            }
        }
        counts.forEach((code, count) -> {
            if (count > PER_CODE_MAX) {
                shown.add(new Health.Reason(code, "and " + (count - PER_CODE_MAX) + " more of this kind"));
            }
        });
        return shown;
    }

    /** Cuts between words: a part of a topic's name would not be hidden from users who may not see the topic. */
    private static String shortened(String message) {
        var ellipsis = " ...";
        return message.length() <= CHARS_MAX
                ? message
                : message.substring(0, Math.max(0, message.lastIndexOf(' ', CHARS_MAX - ellipsis.length()))) + ellipsis;
    }
}
