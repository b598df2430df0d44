package io.takhin.cli.record.data;

import io.takhin.cli.output.Text;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.function.Consumer;

/** Reports the offsets that retention or a trim has deleted ahead of a reader. Used by one thread. */
public final class DeletedOffsets {

    private final Consumer<String> warnings;
    private long missed;

    /** Creates a report that passes on one line for each gap. */
    public DeletedOffsets(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * Warns of the deleted offsets from {@code start} to {@code end}, exclusive, if there are any.
     *
     * @param existing the first offset that existed when the command began
     */
    public void report(String topic, int partition, long start, long end, long existing) {
        if (start < end) {
            missed += Math.max(0, end - Math.max(start, existing));
            warnings.accept("offsets " + start + " to " + (end - 1) + " of " + topic + "-" + partition
                    + " were deleted before they were read");
        }
    }

    /** Throws PARTIAL if offsets were missed that existed when the command began. */
    public void requireNoneMissed() {
        if (missed > 0) {
            throw TakhinException.of(
                            ErrorCode.PARTIAL,
                            "the output is incomplete: retention or a trim has deleted " + Text.count(missed, "offset")
                                    + " meanwhile")
                    .withHint("read faster, or raise the topic's retention");
        }
    }
}
