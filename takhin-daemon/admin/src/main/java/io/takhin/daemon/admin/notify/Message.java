package io.takhin.daemon.admin.notify;

import io.takhin.common.admin.webhook.WebhookSettings;
import io.takhin.common.config.Amounts;
import io.takhin.common.json.Doc;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.port.ClusterView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A notification. The record is the body in the format JSON; docs/reference/webhooks.md describes it. */
@Doc("A notification.")
public record Message(
        @Doc("Why it was sent.") Event event,
        @Doc("The id of the cluster.") String cluster,
        @Doc("The name of the webhook.") String webhook,
        @Doc("The id of the node that has sent it.") String node,
        @Doc("The time, in ISO 8601.") String at,
        @Doc("All of it as text.") String text,
        @Doc("The problems that have begun.") List<Item> begun,
        @Doc("The problems that have ended.") List<Item> ended,
        @Doc("The number of problems that are open now.") int open) {

    /** Slack and ntfy cut or refuse longer texts. */
    private static final int TEXT_CHARS_MAX = 3000;

    /** The reasons for messages. */
    public enum Event {
        /** Problems have begun or ended. */
        PROBLEMS,
        /** The interval of pings has passed. */
        PING,
        /** An operator has asked for it. */
        TEST
    }

    @Doc("A problem.")
    public record Item(
            @Doc("The same at its beginning and its end.") String key,

            @Doc("A code of docs/reference/problems.md, or consumer-lag.")
            String code,

            @Doc("error or warning; absent at the end.") @Nullable
            String severity,

            @Doc("What was wrong at its beginning.") String message,
            @Doc("What to do; absent at the end.") @Nullable String nextStep) {}

    /** The headers and the body of a request. */
    record Content(Map<String, String> headers, byte[] body) {}

    @Doc("A message for Slack.")
    public record Slack(@Doc("The text.") String text) {}

    static Message of(Event event, ClusterView sender, String webhook, Instant now, Damper.News news, int openBefore) {
        int open = openBefore + news.begun().size() - news.ended().size();
        var lines = new ArrayList<String>();
        var state = open == 0 ? "no problem is open" : Amounts.count(open, "open problem");
        lines.add("takhin " + webhook + " (cluster " + sender.clusterId() + "): "
                + switch (event) {
                    case PROBLEMS -> state;
                    case PING -> "running" + (open == 0 ? "" : ", " + state);
                    case TEST -> "this is a test message from node " + sender.nodeId();
                });
        var begun = new ArrayList<Item>();
        for (var alert : news.begun()) {
            var severity = alert.isWarning() ? "warning" : "error";
            begun.add(new Item(alert.key(), Alert.code(alert.key()), severity, alert.message(), alert.nextStep()));
            lines.add(severity.toUpperCase(Locale.ROOT) + " " + Alert.code(alert.key()) + ": " + alert.message());
            lines.add("  Next step: " + alert.nextStep());
        }
        var ended = new ArrayList<Item>();
        news.ended().forEach((key, message) -> {
            ended.add(new Item(key, Alert.code(key), null, message, null));
            lines.add("ENDED " + Alert.code(key) + " (was: " + message + ")");
        });
        var text = Alert.shortened(String.join("\n", lines), TEXT_CHARS_MAX);
        return new Message(
                event,
                sender.clusterId(),
                webhook,
                String.valueOf(sender.nodeId()),
                now.truncatedTo(ChronoUnit.SECONDS).toString(),
                text,
                begun,
                ended,
                open);
    }

    Content in(WebhookSettings.Format format) {
        var json = Map.of("Content-Type", "application/json");
        return switch (format) {
            case JSON -> new Content(json, RecordJson.toBytes(this));
            // Slack takes <...> as a link or a mention, and clients choose the names of consumer groups.
            case SLACK ->
                new Content(
                        json,
                        RecordJson.toBytes(new Slack(
                                text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))));
            case NTFY -> {
                boolean isUrgent = begun.stream().anyMatch(item -> "error".equals(item.severity()));
                yield new Content(
                        Map.of(
                                "Content-Type",
                                "text/plain; charset=utf-8",
                                "Title",
                                "takhin " + webhook,
                                "Priority",
                                isUrgent ? "high" : event == Event.PING ? "min" : "default",
                                "Tags",
                                isUrgent ? "rotating_light" : begun.isEmpty() ? "white_check_mark" : "warning"),
                        text.getBytes(StandardCharsets.UTF_8));
            }
        };
    }
}
