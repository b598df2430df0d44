package io.takhin.daemon.admin;

import io.takhin.common.schema.SchemaDecoder;
import io.takhin.daemon.admin.http.HttpLimits;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Options of the admin listener.
 *
 * @param address where it listens; port 0 for any free one
 * @param socket path of the UNIX socket for operators on this machine
 * @param hosts accepted host names besides IP addresses and localhost
 * @param limits limits of the HTTP server
 * @param streamsMax maximum number of concurrent consume streams, each with its own read buffer, and of requests
 *     record.read
 * @param memory memory pools for requests and streams
 * @param autoCreate whether producing to a missing topic creates it
 * @param version version of this program
 * @param consensus whether records are replicated by Raft
 * @param kafkaProtocol the security protocol of the Kafka listener
 * @param schemas connects to the schema registry, empty without one
 * @param readOnlyWebUi whether the web UI can change nothing
 */
public record AdminOptions(
        InetSocketAddress address,
        Path socket,
        Set<String> hosts,
        HttpLimits limits,
        int streamsMax,
        AdminMemory memory,
        boolean autoCreate,
        String version,
        boolean consensus,
        String kafkaProtocol,
        Optional<Supplier<SchemaDecoder>> schemas,
        boolean readOnlyWebUi) {

    /** Copies the set. */
    public AdminOptions {
        hosts = Set.copyOf(hosts);
    }
}
