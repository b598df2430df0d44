package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.util.List;

/** Section {@code admin}. */
@Doc("The listener for the admin RPC.")
public record AdminConfig(
        @Setting("127.0.0.1:7070")
        @Doc("Listen address for admin clients; port 0 picks a free one. Until permissions are enforced there is no"
                + " authentication: use addresses that only operators can reach.")
        HostPort listen,

        @Setting("")
        @Doc("Accepted host names besides localhost and IP addresses. Other names are refused, so that a web page"
                + " can't reach the listener through a DNS name (DNS rebinding).")
        List<String> hosts,

        @Setting("")
        @Doc("Path of a UNIX socket for operators on this machine. Its owner and group need no login. Empty for"
                + " admin.sock in the data directory.")
        String socket,

        @Setting("")
        @Doc("Certificate of this node with its intermediate certificates, a PEM file, for TLS with admin clients. It"
                + " and its key are reloaded within seconds of a change.")
        String tlsCertificateFile,

        @Setting("")
        @Doc("Private key of the certificate, a PEM file in PKCS #8 without a password, readable by its owner only.")
        String tlsKeyFile,

        @Limit("a new connection replaces an idle one of the address with the most connections, or is refused with"
                + " HTTP status 503")
        @Setting(value = "256", min = "1", max = "100000")
        @Doc("Maximum number of connections. One in eight can't be held by streams.")
        int maxConnections,

        @Limit("as maxConnections")
        @Setting(value = "200", min = "1", max = "100000")
        @Doc("Maximum number of connections from one IP address.")
        int maxConnectionsPerAddress) {

    /** Copies the list. */
    public AdminConfig {
        hosts = List.copyOf(hosts);
    }
}
