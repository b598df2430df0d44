package io.takhin.raft.peer;

import io.takhin.common.net.LoggedAddresses;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why connections to the Raft address are closed, at most once a minute for each remote address, because a
 * misbehaving client usually reconnects at once. Thread-safe.
 */
final class ClosedConnectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(ClosedConnectionLog.class);
    private final LoggedAddresses logged = new LoggedAddresses();

    void closed(InetAddress address, String reason) {
        if (logged.isDue(address.getHostAddress())) {
            LOG.atWarn()
                    .addKeyValue("address", address.getHostAddress())
                    .log("A connection to the Raft address was closed: {}", reason);
        }
    }
}
