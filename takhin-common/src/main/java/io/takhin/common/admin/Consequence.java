package io.takhin.common.admin;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("An effect of a change that its author may not expect.")
public record Consequence(
        @Doc("Its kind.") Kind kind,
        @Doc("One sentence for the user.") String message,

        @Doc("The most records that it deletes; absent if they are not counted.") @Nullable
        Long records) {

    /** A loss has grown substantially if it is larger by this share. */
    private static final double GROWTH = 0.1;

    /** A consequence without a number of records. */
    public Consequence(Kind kind, String message) {
        this(kind, message, null);
    }

    /** Whether a change would now delete substantially more records than a user was shown. */
    public static boolean hasGrown(@Nullable List<Consequence> shown, @Nullable List<Consequence> now) {
        return records(now) > records(shown) * (1 + GROWTH);
    }

    private static long records(@Nullable List<Consequence> all) {
        return all == null
                ? 0
                : all.stream()
                        .mapToLong(each -> each.records == null ? 0 : each.records)
                        .sum();
    }

    /** Kinds of consequences. */
    public enum Kind {
        /** Stored records are deleted. */
        DELETES_RECORDS,
        /** Partitions lose replicas. */
        REMOVES_REPLICAS,
        /** A consumer group will not get some records, or will get them again. */
        MOVES_CONSUMERS,
        /** A setting means something else than in Kafka, or is probably mistyped. */
        SURPRISING_SETTING
    }

    /** Whether any of these loses data, so that a user has to confirm the change. */
    public static boolean anyLoss(List<Consequence> consequences) {
        return consequences.stream()
                .anyMatch(each -> each.kind == Kind.DELETES_RECORDS || each.kind == Kind.REMOVES_REPLICAS);
    }

    /** The list as a member of a reply: null if it is empty. */
    public static @Nullable List<Consequence> member(List<Consequence> consequences) {
        return consequences.isEmpty() ? null : List.copyOf(consequences);
    }
}
