package io.takhin.common.admin.client;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/**
 * Address of a daemon's admin listener.
 *
 * @param host a name or an address, an IPv6 one without brackets; the path of a UNIX socket, which begins with /
 * @param port 1 to 65535, 0 for a UNIX socket
 */
public record Endpoint(String host, int port) {

    /** The default address of a daemon. */
    public static final Endpoint DEFAULT = new Endpoint("127.0.0.1", 7070);

    private static final String LOCAL = "unix:";
    private static final int PORT_MAX = 65_535;

    /**
     * Parses {@code HOST:PORT}, {@code [IPV6]:PORT} or {@code unix:/PATH}.
     *
     * @throws TakhinException with USAGE if it is neither
     */
    public static Endpoint parse(String text) {
        if (text.startsWith(LOCAL)) {
            return new Endpoint(text.substring(LOCAL.length()), 0);
        }
        int colon = text.lastIndexOf(':');
        var host = colon < 0 ? "" : text.substring(0, colon);
        boolean bracketed = host.length() > 2 && host.startsWith("[") && host.endsWith("]");
        if (bracketed) {
            host = host.substring(1, host.length() - 1);
        }
        int port = port(text.substring(colon + 1));
        if (host.isEmpty() || host.indexOf('[') >= 0 || port < 1 || (!bracketed && host.indexOf(':') >= 0)) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "invalid address \"" + text + "\": expected HOST:PORT, e.g. 127.0.0.1:7070");
        }
        return new Endpoint(host, port);
    }

    private static int port(String text) {
        int port = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9 || port > PORT_MAX) {
                return -1;
            }
            port = port * 10 + digit;
        }
        return port > PORT_MAX ? -1 : port;
    }

    /** Whether it is a UNIX socket of this machine. */
    public boolean isLocal() {
        return host.startsWith("/");
    }

    @Override
    public String toString() {
        if (isLocal()) {
            return LOCAL + host;
        }
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
