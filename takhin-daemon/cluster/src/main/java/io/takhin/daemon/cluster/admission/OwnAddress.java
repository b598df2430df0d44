package io.takhin.daemon.cluster.admission;

import io.takhin.common.config.HostPort;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft address that this node reports to its peers. The node calls that address to learn who answers there.
 * Thread-safe.
 */
public final class OwnAddress {

    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

    /** How long a start is delayed at most by an address that accepts a connection and does not answer. */
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long this node waits for a reply from itself at its recorded address. On a busy machine the reply may be
     * late, and wrongly concluding that the node has moved would change the Raft configurations. A refused connection
     * ends the wait at once.
     */
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(10);

    private final NodeIdentity identity;
    private final Path directory;
    private final String start;
    private final MemberAddresses addresses;

    private volatile String address;

    /** {@code start} is the random id of this process. */
    OwnAddress(NodeIdentity identity, RaftOptions options, String start, MemberAddresses addresses) {
        this.identity = identity;
        this.directory = options.directory();
        this.address = options.raft();
        this.start = start;
        this.addresses = addresses;
    }

    /**
     * The address of a node that belongs to no cluster yet: the one in its options if it answers there, and otherwise
     * its listen address. The machine that replaces an initial voter often has the old list of initial voters.
     *
     * @param port answers handshakes from then on, if the two addresses differ
     */
    public static String ofWaitingNode(RaftOptions options, JoinListener.Port port) throws IOException {
        if (options.listen().equals(options.raft())
                || HostPort.parse(options.listen()).isWildcard()) {
            return options.raft();
        }
        var gate = new WaitingGate(options);
        port.serve(gate, new Starting());
        try (var peers = new Peers(gate)) {
            var answer = identify(peers, options.raft(), MOVE_TIMEOUT);
            if (answer.isPresent()
                    && answer.get().nodeId() == options.nodeId()
                    && answer.get().clusterId().isEmpty()) {
                return options.raft();
            }
        }
        LOG.atWarn()
                .addKeyValue("named", options.raft())
                .addKeyValue("listen", options.listen())
                .log("This node does not answer at its address in raft.initialVoters, and uses its listen address");
        return options.listen();
    }

    String get() {
        return address;
    }

    /**
     * Refuses to start while another process with the same identity runs.
     *
     * @throws TakhinException with CONFLICT if one answers at this node's Raft address
     */
    public void refuseCopy(Peers peers) {
        identify(peers, address, COPY_TIMEOUT).filter(this::isThisNode).ifPresent(other -> {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            identity.describe() + " already runs at " + address + ": " + directory
                                    + " is a copy of its data directory")
                    .withHint("to use this machine as a separate node: takhin node reset --force --data-dir "
                            + directory + ", and start it with another id");
        });
    }

    /**
     * Checks whether peers reach this process at its recorded address. If not, and it listens at another one, the node
     * has moved there.
     */
    public void update(Peers peers, String listen) {
        var answer = identify(peers, address, MOVE_TIMEOUT);
        boolean reached = answer.filter(who -> who.start().equals(start)).isPresent();
        if (!reached
                && !listen.equals(address)
                && answer.filter(this::isThisNode).isEmpty()
                && !HostPort.parse(listen).isWildcard()) {
            LOG.atInfo().addKeyValue("from", address).addKeyValue("to", listen).log("This node has a new Raft address");
            address = listen;
        }
        // This node also sends requests to itself, while the Raft configurations may still have its previous address.
        addresses.follow(identity.nodeId(), address);
    }

    /** Refuses all requests, so that their senders retry. */
    private record Starting() implements PeerMessageHandler {

        @Override
        public boolean isPublic(ByteBuffer query) {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
            throw new IOException("the node is starting");
        }
    }

    private boolean isThisNode(PeerIdentity other) {
        return other.nodeId() == identity.nodeId()
                && other.clusterId().equals(identity.clusterId())
                && other.incarnation().equals(identity.incarnation());
    }

    private static Optional<PeerIdentity> identify(Peers peers, String address, Duration timeout) {
        try {
            return Optional.of(peers.identify(RaftMember.at(address), timeout));
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("address", address).setCause(e).log("This node's Raft address does not answer");
            return Optional.empty();
        }
    }
}
