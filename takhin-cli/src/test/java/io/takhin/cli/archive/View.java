package io.takhin.cli.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Everything that clients see of the stored state of a node or a cluster. The member {@code kafka} is the
 * {@link KafkaView}, and {@code commands} has the output of each command line. A view is compared by running the
 * recorded command lines, so the commands of a new archive can differ from those of earlier ones.
 */
final class View {

    /** The paths of what a running cluster changes by itself, and of prose. */
    private static final Pattern NOT_STORED = Pattern.compile("/commands/("
            + String.join(
                    "|",
                    "cluster info/(version|nodeId|leader|nodes/\\d+/(alive|version|featureLevel))",
                    "security status/certificateExpiresAt",
                    "topic describe .*/(group|leader|leaderEpoch|replicas|inSync|sizeBytes|documentation)",
                    "group (list|describe).*/coordinator",
                    "webhook list/.*/open",
                    "mirror list/.*/(state|syncAgeMs|lagMs|lagRecords|notes|problem)")
            + ")");

    private View() {}

    private static Path file(String name) {
        return Path.of("shown", name + ".json");
    }

    /** Saves what a node shows, with the output of these further command lines. */
    static JsonNode record(String name, Node node, List<String> more)
            throws IOException, ExecutionException, InterruptedException {
        var view = take(node, questions(node, more));
        Files.createDirectories(file(name).getParent());
        Takhin.JSON.writerWithDefaultPrettyPrinter().writeValue(file(name).toFile(), view);
        return view;
    }

    static JsonNode recorded(String name) throws IOException {
        return Takhin.JSON.readTree(file(name).toFile());
    }

    /** How what a node shows now differs from a recorded view. */
    static List<String> differences(String name, Node node)
            throws IOException, ExecutionException, InterruptedException {
        var recorded = recorded(name);
        var lines = new ArrayList<String>();
        recorded.get("commands").propertyNames().forEach(lines::add);
        var shown = take(node, lines);
        for (var view : List.of(recorded, shown)) {
            removeDefaults(view);
            if (node.isRestored()) {
                removeProducerTimes(view);
            }
        }
        return Comparison.differences(recorded, shown, NOT_STORED.asMatchPredicate());
    }

    private static List<String> questions(Node node, List<String> more) {
        var lines = new ArrayList<>(more);
        lines.addAll(List.of("topic list --internal -o name", "group list", "user list", "acl list", "quota list"));
        lines.addAll(List.of("token list", "webhook list", "schema list --deleted", "export"));
        lines.add("consume typed --to end --decode -f %o:%v\\n");
        lines.add("schema show --id 3");
        Takhin.on(node, "topic list -o name").lines().forEach(topic -> lines.add("topic describe " + topic));
        Takhin.on(node, "group list -o name").lines().forEach(group -> lines.add("group describe " + group));
        for (var subject : Takhin.on(node, "schema list -o name").lines().toList()) {
            for (var version : Takhin.json(node, "schema show " + subject).get("versions")) {
                lines.add("schema show " + subject + " " + version.asInt());
            }
        }
        return lines;
    }

    private static JsonNode take(Node node, List<String> lines) throws ExecutionException, InterruptedException {
        var view = Takhin.JSON.createObjectNode();
        view.set("kafka", Takhin.JSON.valueToTree(KafkaView.of(node)));
        var commands = view.putObject("commands");
        lines.forEach(line -> commands.set(line, answer(node, line)));
        return view;
    }

    /** A line that names a context is run as the user. One that chooses a format has lines instead of JSON. */
    private static JsonNode answer(Node node, String line) {
        boolean isText = line.contains(" -o ") || line.contains(" -f ");
        var whole = isText ? line : line + " -o json";
        var output = line.contains("context ") ? Takhin.run(whole) : Takhin.on(node, whole);
        // Contexts have absolute paths.
        output = output.replace(Path.of("").toAbsolutePath() + "/", "");
        return isText ? Takhin.JSON.valueToTree(output.lines().toList()) : Takhin.parse(output);
    }

    /** A later version may have further configs. */
    private static void removeDefaults(JsonNode node) {
        if (node instanceof ArrayNode array) {
            array.removeIf(element -> element.path("source").asString().equals("default"));
        }
        node.forEach(View::removeDefaults);
    }

    /** A restore gives producers its own time, so that they don't expire at once. */
    private static void removeProducerTimes(JsonNode view) {
        for (var answer : view.required("kafka").properties()) {
            if (answer.getKey().startsWith("producers of ") && answer.getValue() instanceof ArrayNode producers) {
                for (int i = 0; i < producers.size(); i++) {
                    producers.set(i, producers.get(i).asString().replaceFirst(" time \\d+", ""));
                }
            }
        }
    }
}
