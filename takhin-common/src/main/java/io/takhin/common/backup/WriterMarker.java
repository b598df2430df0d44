package io.takhin.common.backup;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * Introduces a writer: one term of one process as the author of manifests. It is stored before anything else that the
 * writer stores, and is not encrypted. Because each writer names those before it in its cluster's own history, two
 * clusters that were started from copies of one data directory are recognised as separate {@link Timeline}s.
 *
 * @param version the version of the format
 * @param id a counter and a random number; the ids of one cluster sort in the order of their writers
 * @param earlier the ids of the most recent writers that the cluster had before this one
 * @param origin where it ran, for people who have to tell timelines apart
 * @param continuous true for a node's continuous backup, false for {@code takhin backup create}
 * @param recoveryEpoch grows with each recovery of the cluster's metadata
 */
public record WriterMarker(
        int version, String id, List<String> earlier, String origin, boolean continuous, int recoveryEpoch) {

    /** The syntax of ids, as a regular expression. */
    public static final String ID_PATTERN = "\\d{8}-[0-9a-f]{8}";

    private static final Pattern ID = Pattern.compile(ID_PATTERN);
    private static final int COUNTER_DIGITS = 8;

    /** Copies the list. */
    public WriterMarker {
        earlier = List.copyOf(earlier);
    }

    /** The marker of a writer that knows of no recovery. */
    public WriterMarker(int version, String id, List<String> earlier, String origin, boolean continuous) {
        this(version, id, earlier, origin, continuous, 0);
    }

    /** Whether a name is the id of a writer. */
    public static boolean isId(String name) {
        return ID.matcher(name).matches();
    }

    /** A new writer id that sorts after all the given ids. */
    public static String idAfter(Collection<String> ids, RandomGenerator random) {
        int counter = ids.stream()
                .mapToInt(id -> Integer.parseInt(id.substring(0, COUNTER_DIGITS)))
                .max()
                .orElse(0);
        return String.format(Locale.ROOT, "%08d-%08x", counter + 1, random.nextInt());
    }
}
