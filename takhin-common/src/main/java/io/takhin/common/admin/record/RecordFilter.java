package io.takhin.common.admin.record;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Conditions for records. A record matches if it meets all that are present. Keys and values are searched as"
        + " they are stored, and also as JSON if the node can decode them with a schema.")
public record RecordFilter(
        @Doc("The key is this text in UTF-8.") @Nullable String key,

        @Doc("One of the parts contains this text in UTF-8.") @Nullable
        String text,

        @Doc("One of the parts contains a match of this regular expression, in the syntax of RE2.") @Nullable
        String regex,

        @Doc("One of the parts is JSON with this field, written as PATH=VALUE: customer.id=42. Of an array on the"
                + " path, any element can match. The value is compared as text, strings without their quotes, and"
                + " numbers without trailing zeros.")
        @Nullable
        String jsonField,

        @Doc("The parts to search for text, regex and jsonField; empty for all.")
        List<Part> parts) {

    /** Every record matches. */
    public static final RecordFilter NONE = new RecordFilter(null, null, null, null, List.of());

    /** Copies the list. */
    public RecordFilter {
        parts = List.copyOf(parts);
    }

    /** The parts of a record. */
    public enum Part {
        /** The key. */
        KEY,
        /** The value. */
        VALUE,
        /** The name and the value of each header. */
        HEADERS
    }
}
