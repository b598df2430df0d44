package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.config.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;

/** Keeps the reasons of the health readable, however many nodes and partitions have a problem. */
final class HealthReasons {

    @Limit(of = "Reasons of the health with the same code", value = "one more reason gives the number of the others")
    static final int PER_CODE_MAX = 5;

    @Limit(of = "Characters of a reason of the health", value = "the message is cut off")
    static final int CHARS_MAX = 600;

    private HealthReasons() {}

    /**
     * Keeps the first reasons of each code in order, with shortened messages, and summarizes the rest in one reason per
     * code.
     */
    static List<Health.Reason> bounded(List<Health.Reason> reasons) {
        var counts = new HashMap<String, Integer>();
        var shown = new ArrayList<Health.Reason>();
        var more = new LinkedHashMap<String, Health.Reason>();
        for (var reason : reasons) {
            int surplus = counts.merge(reason.code(), 1, Integer::sum) - PER_CODE_MAX;
            if (surplus <= 0) {
                shown.add(reason.with(shortened(reason.message())));
            } else {
                var message = "and " + surplus + " more of this kind";
                more.put(reason.code(), new Health.Reason(reason.code(), message, reason.nextStep(), List.of()));
            }
        }
        shown.addAll(more.values());
        return shown;
    }

    /** Truncates a long message at a word boundary. */
    private static String shortened(String message) {
        var ellipsis = " ...";
        return message.length() <= CHARS_MAX
                ? message
                : message.substring(0, Math.max(0, message.lastIndexOf(' ', CHARS_MAX - ellipsis.length()))) + ellipsis;
    }
}
