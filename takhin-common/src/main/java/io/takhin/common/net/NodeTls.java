package io.takhin.common.net;

import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** TLS between the nodes of a cluster. Any thread. */
public interface NodeTls {

    /** Plain connections: the node has no certificate. */
    NodeTls NONE = new NodeTls() {
        @Override
        public Optional<SSLContext> context() {
            return Optional.empty();
        }

        @Override
        public boolean required() {
            return false;
        }

        @Override
        public int node(SSLSession session) {
            throw new IllegalStateException("this node has no certificate");
        }
    };

    /** The node's current certificate and CA; empty without a certificate. */
    Optional<SSLContext> context();

    /** Whether nodes accept only TLS. Otherwise a node accepts both, and connects without TLS. */
    boolean required();

    /**
     * The id of the node at the other end.
     *
     * @throws SSLPeerUnverifiedException if the certificate is not that of a node of this cluster
     */
    int node(SSLSession session) throws SSLPeerUnverifiedException;
}
