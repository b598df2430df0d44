package io.takhin.cli.record.consume;

import io.takhin.cli.output.Text;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.admin.stream.ConsumeMessage.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The progress of a search on the node. A search that follows new records has no progress bar. Used by one thread. */
final class SearchProgress {

    private static final int NAMED_MAX = 10;

    private final ProgressBar bar;
    private final List<Range> ranges;
    private final List<Range> remaining;
    private final long total;
    private long searched;

    SearchProgress(ProgressBar bar, List<Range> ranges) {
        this.bar = bar;
        this.ranges = ranges;
        this.remaining = new ArrayList<>(ranges);
        this.total = ranges.stream().mapToLong(SearchProgress::size).sum();
    }

    private static long size(Range range) {
        return range.end() == null ? 0 : Math.max(0, range.end() - range.start());
    }

    /** Records the offsets that remain to be searched in the range at {@code index}, and updates the bar. */
    void at(int index, Range rest) {
        addNewRanges();
        searched += size(remaining.set(index, rest)) - size(rest);
        if (total > 0) {
            bar.at(searched, total, this::done, this::done);
        }
    }

    /** Erases the bar, before records are printed on the same terminal. */
    void clear() {
        bar.clear();
    }

    /** Tracks the ranges that the stream has appended to its list for added partitions. */
    private void addNewRanges() {
        remaining.addAll(ranges.subList(remaining.size(), ranges.size()));
    }

    private String done() {
        return "searched " + searched + " of " + Text.count(total, "offset");
    }

    /** What was searched and what was not, for a search that ends early. */
    String incomplete() {
        addNewRanges();
        boolean follows = remaining.stream().anyMatch(range -> range.end() == null);
        var rest =
                remaining.stream().filter(range -> follows || size(range) > 0).toList();
        var named = rest.stream()
                .limit(NAMED_MAX)
                .map(range -> range.topic() + " -p " + range.partition() + " --from " + range.start()
                        + (follows ? "" : " --to " + range.end()))
                .collect(Collectors.joining(", "));
        return (follows ? "the search has stopped" : "the search is incomplete: " + done())
                + (rest.isEmpty() ? "" : "; not searched: " + named)
                + (rest.size() > NAMED_MAX ? ", and " + Text.count(rest.size() - NAMED_MAX, "more partition") : "");
    }
}
