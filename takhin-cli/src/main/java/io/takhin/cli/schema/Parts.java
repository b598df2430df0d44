package io.takhin.cli.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Divides many items among admin requests. */
public final class Parts {

    /** Few enough for the registry to decide a request within its time limit. */
    private static final int ITEMS_MAX = 200;

    /** A separator, and the value that belongs to a key. */
    private static final int ITEM_BYTES = 32;

    private Parts() {}

    /** The items in order, in parts that each fit a request unless a single item is too large. */
    public static <T> List<List<T>> of(List<T> items, ToIntFunction<T> bytes) {
        var parts = new ArrayList<List<T>>();
        long used = 0;
        for (var item : items) {
            int size = bytes.applyAsInt(item) + ITEM_BYTES;
            if (parts.isEmpty() || parts.getLast().size() == ITEMS_MAX || used + size > SchemaFiles.REQUEST_BYTES_MAX) {
                parts.add(new ArrayList<>());
                used = 0;
            }
            parts.getLast().add(item);
            used += size;
        }
        return parts;
    }
}
