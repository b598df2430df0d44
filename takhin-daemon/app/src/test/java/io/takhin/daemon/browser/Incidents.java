package io.takhin.daemon.browser;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * What should not happen in a tab: errors, warnings and exceptions of its scripts, violations of its
 * Content-Security-Policy, dialogs, failed requests, and requests to other hosts. Thread-safe.
 */
final class Incidents {

    private static final int MAX = 1000;

    private final List<String> all = new ArrayList<>();
    private String host = "";

    /** Requests to other hosts are incidents from now on. */
    synchronized void expect(String onlyHost) {
        host = onlyHost;
    }

    void accept(String event, JsonNode parameters) {
        switch (event) {
            case "Runtime.exceptionThrown" -> {
                var details = parameters.path("exceptionDetails");
                add("exception: "
                        + details.path("exception")
                                .path("description")
                                .asString(details.path("text").asString()));
            }
            case "Runtime.consoleAPICalled" -> {
                var type = parameters.path("type").asString();
                if (List.of("error", "warning", "assert").contains(type)) {
                    add("console " + type + ": " + parameters.path("args"));
                }
            }
            case "Log.entryAdded" -> {
                var entry = parameters.path("entry");
                if (List.of("error", "warning").contains(entry.path("level").asString())) {
                    add(entry.path("source").asString() + ": "
                            + entry.path("text").asString() + " "
                            + entry.path("url").asString());
                }
            }
            case "Network.requestWillBeSent" -> {
                var url = parameters.path("request").path("url").asString();
                if (isElsewhere(url)) {
                    add("request to another host: " + url);
                }
            }
            case "Page.javascriptDialogOpening" ->
                add("dialog: " + parameters.path("message").asString());
            default -> {}
        }
    }

    private synchronized boolean isElsewhere(String url) {
        return url.contains("://") && !host.equals(URI.create(url).getRawAuthority());
    }

    private synchronized void add(String incident) {
        if (all.size() < MAX) {
            all.add(incident);
        }
    }

    /** Returns what happened since the last call. */
    synchronized List<String> take() {
        var taken = List.copyOf(all);
        all.clear();
        return taken;
    }
}
