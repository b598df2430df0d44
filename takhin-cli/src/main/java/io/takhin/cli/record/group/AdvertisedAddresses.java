package io.takhin.cli.record.group;

import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.config.HostPort;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the advertised addresses of the nodes before a consumer uses them. Other commands need only the admin address,
 * so these may be unreachable where everything else works, and Kafka's client would retry without a message.
 */
public final class AdvertisedAddresses {

    /** The next step if an advertised address does not lead to its node. */
    static final String HINT =
            "a consumer group connects to the address in kafka.advertised: run the command where that"
                    + " leads to the node, such as outside its container, or read without --group";

    private static final int CONNECT_TIMEOUT_MS = 3000;

    private AdvertisedAddresses() {}

    /**
     * The advertised addresses of the live nodes that accept connections, HOST:PORT. The others are reported on stderr.
     *
     * @throws TakhinException with UNREACHABLE if there is none
     */
    public static List<String> reachable(Invocation invocation, ClusterInfo cluster) {
        var reachable = new ArrayList<String>();
        var problems = new ArrayList<String>();
        for (var node : cluster.nodes()) {
            if (node.alive() && !node.kafka().isEmpty()) {
                var address = HostPort.parse(node.kafka());
                try (var socket = new Socket()) {
                    socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
                    reachable.add(node.kafka());
                } catch (IOException e) {
                    problems.add("node " + node.id() + " is unreachable at its advertised address " + address + " ("
                            + (e instanceof UnknownHostException ? "unknown host" : e.getMessage()) + ")");
                }
            }
        }
        if (reachable.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.UNREACHABLE,
                            problems.isEmpty() ? "no node serves Kafka clients" : problems.getFirst())
                    .withHint(HINT);
        }
        problems.forEach(
                problem -> invocation.note("takhin: " + problem + "; the consumer group may have to wait for it"));
        return reachable;
    }
}
