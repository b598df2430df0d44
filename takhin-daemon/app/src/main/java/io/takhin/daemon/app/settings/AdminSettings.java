package io.takhin.daemon.app.settings;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.admin.AdminMemory;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.http.HttpLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;

/** Creates the options of the admin listener from the configuration. */
public final class AdminSettings {

    /** Memory for all parsed requests of the admin RPC together: two of maximum size. */
    private static final long REQUEST_BYTES = 32 << 20;

    @Limit(
            of = "Unacknowledged batches of all produce streams of the admin RPC",
            value = "streams are not read until memory is free")
    private static final long PRODUCE_BYTES_MAX = 64 << 20;

    /** How much each allowed consume stream adds to the memory pool of consume streams. */
    private static final long CONSUME_STREAM_BYTES = 1 << 20;

    private AdminSettings() {}

    /**
     * The options of a node's admin listener.
     *
     * @throws TakhinException with USAGE if the host is unknown
     */
    public static AdminOptions of(
            Configuration configuration, Path data, MemoryBudget memory, String version, boolean withConsensus) {
        var settings = configuration.admin();
        var usual = HttpLimits.DEFAULT;
        var limits = new HttpLimits(
                settings.maxConnections(),
                settings.maxConnectionsPerAddress(),
                usual.headTimeout(),
                usual.bodyTimeout(),
                usual.idleTimeout(),
                usual.writeTimeout(),
                usual.closeTimeout());
        var hosts = new HashSet<>(settings.hosts());
        hosts.add(settings.listen().host());
        var address = new InetSocketAddress(
                settings.listen().host(), settings.listen().port());
        if (address.isUnresolved()) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "admin.listen: unknown host " + settings.listen().host());
        }
        return new AdminOptions(
                address,
                settings.socket().isEmpty() ? data.resolve("admin.sock") : Path.of(settings.socket()),
                hosts,
                limits,
                configuration.limits().consumeStreams(),
                new AdminMemory(
                        memory.pool(MemoryShare.ADMIN_REQUESTS, REQUEST_BYTES),
                        memory.pool(MemoryShare.PRODUCE_STREAMS, PRODUCE_BYTES_MAX),
                        memory.pool(
                                MemoryShare.CONSUME_STREAMS,
                                CONSUME_STREAM_BYTES * configuration.limits().consumeStreams()),
                        memory.largeBatches()),
                configuration.topics().autoCreate(),
                version,
                withConsensus,
                RecordShape.enumName(configuration.kafka().protocol()),
                SchemaRegistry.of(configuration.ui()),
                configuration.ui().readOnly());
    }
}
