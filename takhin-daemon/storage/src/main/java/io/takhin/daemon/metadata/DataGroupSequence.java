package io.takhin.daemon.metadata;

import java.util.ArrayList;
import java.util.List;

/**
 * The data groups of consecutive partitions: {@code first}, {@code first + 1}, …, {@code wrapsAt - 1}, 0, 1, …
 *
 * @param first data group of the first partition
 * @param wrapsAt number of data groups, after which the sequence continues with 0; 0 if it doesn't wrap
 * @param count number of partitions, 1 or more
 */
record DataGroupSequence(int first, int wrapsAt, int count) {

    static List<DataGroupSequence> of(List<Integer> groups) {
        var runs = new ArrayList<DataGroupSequence>();
        int from = 0;
        while (from < groups.size()) {
            var run = longest(groups, from);
            runs.add(run);
            from += run.count();
        }
        return runs;
    }

    private static DataGroupSequence longest(List<Integer> groups, int from) {
        int wrapsAt = 0;
        int index = from + 1;
        for (; index < groups.size(); index++) {
            int previous = groups.get(index - 1);
            int group = groups.get(index);
            boolean wraps = group == 0 && (wrapsAt == 0 || wrapsAt == previous + 1);
            boolean counts = group == previous + 1 && group != wrapsAt;
            if (wraps) {
                wrapsAt = previous + 1;
            } else if (!counts) {
                break;
            }
        }
        return new DataGroupSequence(groups.get(from), wrapsAt, index - from);
    }

    void addTo(List<Integer> groups) {
        int group = first;
        for (int i = 0; i < count; i++) {
            groups.add(group);
            group = group + 1 == wrapsAt ? 0 : group + 1;
        }
    }
}
