package io.takhin.daemon.admin;

import io.takhin.daemon.admin.http.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Serves the static files of the web UI from the program's jar. */
final class WebUiFiles {

    private static final String PREFIX = "/ui/";

    /** The module with the node's configuration of the web UI. */
    private static final String SETTINGS = "settings.js";

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*\\.(html|js|css|svg)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /**
     * The content security policy: only the web UI's own scripts run, they connect only to this node, and no other site
     * can show the web UI in a frame.
     */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "Referrer-Policy",
            "no-referrer");

    private WebUiFiles() {}

    /** Whether a request is for a file of the web UI. These files contain nothing that needs a permission. */
    static boolean serves(HttpExchange exchange) {
        return exchange.method().equals("GET")
                && (exchange.path().equals("/") || exchange.path().startsWith(PREFIX));
    }

    /** Sends a file; returns false if there is none. */
    static boolean serve(HttpExchange exchange, WebUiLimits limits) throws IOException {
        var name = exchange.path().equals("/") ? "index.html" : exchange.path().substring(PREFIX.length());
        var content = name.equals(SETTINGS)
                ? Optional.of(("export const readOnly = " + limits.readOnly() + ";\n").getBytes(StandardCharsets.UTF_8))
                : read(name);
        if (content.isPresent()) {
            var type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "");
            exchange.respond(200, type, HEADERS, content.get());
        }
        return content.isPresent();
    }

    private static Optional<byte[]> read(String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        try (var file = WebUiFiles.class.getResourceAsStream("ui/" + name)) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        }
    }
}
