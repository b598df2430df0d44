package io.takhin.daemon.app;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.SchemaRegistryConfig;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.RegistryServer;
import io.takhin.daemon.admin.access.AdminSecurity;
import io.takhin.daemon.app.settings.ConfiguredAddress;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.metrics.MeteredRecords;
import io.takhin.daemon.registry.NodeRegistry;
import io.takhin.daemon.storage.validate.DecompressedSize;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The built-in schema registry with its listener, which answers with status 503 until the registry has started.
 * Thread-safe.
 */
final class RegistryListener implements AutoCloseable {

    private static final String KEY = "schemaRegistry.listen";
    private static final int DEFAULT_PORT = 8081;
    private static final String LOOPBACK = "127.0.0.1";

    private final NodeRegistry registry;
    private final String host;
    private final RegistryServer server;

    private RegistryListener(HostPort address, AdminOptions admin, AdminSecurity security, NodeRegistry registry)
            throws IOException {
        var resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            throw TakhinException.of(ErrorCode.USAGE, KEY + ": unknown host " + address.host());
        }
        this.registry = registry;
        this.host = address.host();
        this.server = RegistryServer.start(resolved, admin, security, registry);
    }

    /**
     * The address that the configuration demands; empty for off and auto.
     *
     * @throws TakhinException with USAGE if it is invalid
     */
    static Optional<HostPort> address(SchemaRegistryConfig config) {
        var text = config.listen();
        if (text.isEmpty() || text.equals(SchemaRegistryConfig.OFF) || text.equals(SchemaRegistryConfig.AUTO)) {
            return Optional.empty();
        }
        if (text.matches("(?i)true|false|on|yes|no|[0-9]+")) {
            throw TakhinException.of(ErrorCode.USAGE, KEY + ": \"" + text + "\" must be HOST:PORT, HOST, auto or off");
        }
        boolean withPort = text.contains(":") && !text.endsWith("]");
        return Optional.of(ConfiguredAddress.parse(KEY, withPort ? text : text + ":" + DEFAULT_PORT));
    }

    /**
     * Starts to listen; null if the registry is off.
     *
     * @throws TakhinException with USAGE if the address is invalid, CONFLICT if it can't be listened on
     */
    static @Nullable RegistryListener bind(
            SchemaRegistryConfig config,
            AdminOptions admin,
            AdminSecurity security,
            MeteredRecords records,
            MemoryBudget memory) {
        boolean auto = config.listen().equals(SchemaRegistryConfig.AUTO);
        var wanted =
                auto ? new HostPort(LOOPBACK, DEFAULT_PORT) : address(config).orElse(null);
        if (wanted == null) {
            return null;
        }
        var registry = new NodeRegistry(
                security.access(), security.audit(), DecompressedSize::exceeds, memory, records::violated);
        try {
            try {
                return new RegistryListener(wanted, admin, security, registry);
            } catch (BindException e) {
                if (!auto) {
                    throw e;
                }
                return new RegistryListener(new HostPort(LOOPBACK, 0), admin, security, registry);
            }
        } catch (IOException e) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            "can't listen for the schema registry on " + wanted + ": " + Causes.text(e),
                            e)
                    .withHint("choose another address in " + KEY + ", port 0 takes any free one");
        }
    }

    NodeRegistry registry() {
        return registry;
    }

    /** The listen address, with the actual port. */
    HostPort address() {
        return new HostPort(host, server.address().getPort());
    }

    @Override
    public void close() throws IOException {
        server.close();
        registry.close();
    }
}
