package io.takhin.cli.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Compares what a node shows with what was recorded. Only objects may have gained members; arrays must not grow. */
final class Comparison {

    private final List<String> differences = new ArrayList<>();
    private final Predicate<String> isIgnored;

    private Comparison(Predicate<String> isIgnored) {
        this.isIgnored = isIgnored;
    }

    /** One line for each difference, which begins with its path. */
    static List<String> differences(JsonNode recorded, JsonNode shown) {
        return differences(recorded, shown, _ -> false);
    }

    /** The same without the members that have certain paths. */
    static List<String> differences(JsonNode recorded, JsonNode shown, Predicate<String> isIgnored) {
        var comparison = new Comparison(isIgnored);
        comparison.compare("", recorded, shown);
        return comparison.differences;
    }

    private void compare(String path, JsonNode recorded, JsonNode shown) {
        if (isIgnored.test(path)) {
            return;
        }
        if (recorded.isObject() && shown.isObject()) {
            for (var member : recorded.properties()) {
                compare(path + "/" + member.getKey(), member.getValue(), shown.path(member.getKey()));
            }
        } else if (recorded.isArray() && shown.isArray()) {
            int before = differences.size();
            // All elements after a missing one would differ.
            for (int i = 0; i < Math.max(recorded.size(), shown.size()) && differences.size() == before; i++) {
                compare(path + "/" + i, recorded.path(i), shown.path(i));
            }
        } else if (!text(recorded).equals(text(shown))) {
            differences.add(path + ": was " + text(recorded) + ", is " + text(shown));
        }
    }

    /** As text, a number is the same whether it was read as an int or a long. */
    private static String text(JsonNode node) {
        return node.isMissingNode() ? "missing" : node.toString();
    }
}
