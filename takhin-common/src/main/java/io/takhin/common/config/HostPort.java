package io.takhin.common.config;

import java.net.InetAddress;

/**
 * A listen address.
 *
 * @param host a name or an address, an IPv6 one without brackets
 * @param port 0 to 65535, 0 for any free one
 */
public record HostPort(String host, int port) {

    private static final int PORT_MAX = 65_535;

    /**
     * Parses {@code HOST:PORT} or {@code [IPV6]:PORT}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        var host = colon < 0 ? "" : text.substring(0, colon);
        boolean bracketed = host.length() > 2 && host.startsWith("[") && host.endsWith("]");
        if (bracketed) {
            host = host.substring(1, host.length() - 1);
        }
        int port = port(text.substring(colon + 1));
        if (host.isEmpty() || host.indexOf('[') >= 0 || port < 0 || (!bracketed && host.indexOf(':') >= 0)) {
            throw new IllegalArgumentException("is not a valid address: expected HOST:PORT, e.g. 127.0.0.1:7070");
        }
        return new HostPort(host, port);
    }

    /**
     * Parses a port number; -1 if it is invalid. Every command calls this, so it uses no stream, which would slow down
     * the start.
     */
    private static int port(String text) {
        int port = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9 || port > PORT_MAX) {
                return -1;
            }
            port = port * 10 + digit;
        }
        return text.isEmpty() || port > PORT_MAX ? -1 : port;
    }

    /** Whether the address can be reached only on its own machine. */
    public boolean isLoopback() {
        try {
            return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            // A host name.
            return false;
        }
    }

    /** Whether a listener at this address accepts connections to every address of the machine. */
    public boolean isWildcard() {
        try {
            return InetAddress.ofLiteral(host).isAnyLocalAddress();
        } catch (IllegalArgumentException e) {
            // A host name.
            return false;
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
