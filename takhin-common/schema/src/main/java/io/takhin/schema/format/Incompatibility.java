package io.takhin.schema.format;

import java.util.List;

/**
 * A reason why a reader's schema can't read all data of a writer's schema.
 *
 * @param path the field, such as {@code Order.price}
 * @param rule the name of the rule, such as {@code TYPE_MISMATCH}
 * @param message what differs, in terms of the reader and the writer
 */
public record Incompatibility(String path, String rule, String message) {

    /** The three parts on one line. */
    public String text() {
        return path + ": " + message + " (" + rule + ")";
    }

    /** A list with one of them. */
    static List<Incompatibility> problem(String path, String rule, String message) {
        return List.of(new Incompatibility(path, rule, message));
    }
}
