package io.takhin.daemon.admin;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.http.HttpExchange;
import java.util.Locale;
import java.util.Set;

/**
 * Protects the admin listener from requests that other websites make through a browser. On the loopback address the
 * listener requires no login, and a browser on the same machine would send requests for any site that it shows.
 * Browsers name the sender in the headers Origin and Sec-Fetch-Site, so only requests of this node's own web UI are
 * accepted, within the {@link WebUiLimits}. After DNS rebinding, another site has the same origin as the node, but the
 * Host header still contains that site's name, so only known host names are accepted.
 */
record BrowserGuard(Set<String> hosts) {

    /** The values of Sec-Fetch-Site for the node's own web UI, and for addresses that the user has typed. */
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    /**
     * Whether a request was sent by a web page, or by a reverse proxy that marks all its requests as coming from the
     * web UI.
     */
    static boolean isFromWebUi(HttpExchange exchange) {
        return exchange.field("Origin").isPresent()
                || exchange.field("Sec-Fetch-Site").isPresent()
                || exchange.field("Takhin-Web-UI").isPresent();
    }

    /** Throws if the request may come from a website other than this node's web UI. */
    void check(HttpExchange exchange) {
        var address = exchange.field("Host").orElse("").toLowerCase(Locale.ROOT);
        boolean sameOrigin = exchange.field("Origin")
                        .map(origin -> origin.toLowerCase(Locale.ROOT).endsWith("://" + address))
                        .orElse(true)
                && exchange.field("Sec-Fetch-Site").map(OWN_SITES::contains).orElse(true);
        if (!sameOrigin) {
            throw TakhinException.of(ErrorCode.UNAUTHORIZED, "the admin API does not serve other web pages");
        }
        checkHost(address);
    }

    /** Throws if the request uses an unknown host name. */
    void checkHost(HttpExchange exchange) {
        checkHost(exchange.field("Host").orElse("").toLowerCase(Locale.ROOT));
    }

    private void checkHost(String address) {
        var host = withoutPort(address);
        if (!isAddress(host) && !host.equals("localhost") && !hosts.contains(host)) {
            throw TakhinException.of(ErrorCode.UNAUTHORIZED, "unknown host name \"" + host + "\"")
                    .withHint("use the IP address, or add the name to admin.hosts in the configuration");
        }
    }

    private static String withoutPort(String host) {
        int colon = host.lastIndexOf(':');
        return colon < 0 || host.endsWith("]") ? host : host.substring(0, colon);
    }

    private static boolean isAddress(String host) {
        if (host.startsWith("[") && host.endsWith("]")) {
            return true;
        }
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) {
                return false;
            }
        }
        return !host.isEmpty();
    }
}
