package io.takhin.daemon.security;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.Marker;
import io.takhin.common.file.StateFile;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.tls.NodeName;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of this node. It is renewed after two thirds of its validity; open connections keep the old one.
 *
 * <pre>
 * tls/identity.json  private key, certificate and CA in PEM: one file, so that they always match
 * tls-required       present if the node uses TLS only; outside that directory, so that its loss is noticed
 * </pre>
 */
public final class NodeCertificates implements NodeTls {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    /** The name of the file with the key and the certificates. */
    public static final String IDENTITY = "identity.json";

    /** The name of the marker of a node that uses TLS only. */
    public static final String REQUIRED = "tls-required";

    private static final Duration CHECK_MAX = Duration.ofSeconds(5);

    private record Stored(String pem) {}

    private record Current(TlsIdentity identity, NodeName name, SSLContext context) {}

    private final Path directory;
    private final Set<String> hosts;
    private final Duration validity;
    private final InstantSource clock;
    private @Nullable Supplier<TlsIdentity> own;
    private volatile @Nullable Current current;
    private volatile boolean required;

    private NodeCertificates(Path directory, Set<String> hosts, Duration validity, InstantSource clock) {
        this.directory = directory;
        this.hosts = Set.copyOf(hosts);
        this.validity = validity;
        this.clock = clock;
    }

    /**
     * Reads the certificate from a data directory, if it exists.
     *
     * @param hosts names and IP addresses that clients connect to, for the certificate
     * @throws IOException if the file is damaged or can't be read
     */
    public static NodeCertificates open(Path data, Set<String> hosts, Duration validity, InstantSource clock)
            throws IOException {
        var certificates = new NodeCertificates(data.resolve("tls"), hosts, validity, clock);
        certificates.current = certificates
                .file()
                .read()
                .map(stored -> current(parse(stored.pem())))
                .orElse(null);
        certificates.required =
                Marker.at(certificates.directory.resolveSibling(REQUIRED)).exists();
        return certificates;
    }

    /** Reads the certificate for a command that connects to other nodes, and issues none. */
    public static NodeCertificates read(Path data) throws IOException {
        return open(data, Set.of(), Duration.ofDays(1), InstantSource.system());
    }

    /**
     * Uses a certificate of the operator's own CA, and TLS only.
     *
     * @param reader reads the certificate; throws if it is not valid
     */
    public static NodeCertificates own(Path data, Supplier<TlsIdentity> reader) {
        var certificates =
                new NodeCertificates(data.resolve("tls"), Set.of(), Duration.ofDays(1), InstantSource.system());
        certificates.own = reader;
        certificates.current = current(reader.get());
        certificates.required = true;
        return certificates;
    }

    /** Whether the certificate is of the operator's own CA. */
    public synchronized boolean isOwn() {
        return own != null;
    }

    /**
     * Reads the operator's certificate again; without one it does nothing. Keeps the old one if it throws.
     *
     * @throws RuntimeException if it is not valid
     */
    public synchronized void reload() {
        var known = current;
        if (own != null && known != null) {
            var next = own.get();
            if (!next.equals(known.identity)) {
                current = current(next);
                LOG.atInfo().log("read the node's new certificate");
            }
        }
    }

    private StateFile<Stored> file() {
        return new StateFile<>(directory.resolve(IDENTITY), Stored.class);
    }

    private static TlsIdentity parse(String text) {
        var chain = Pem.certificates(text);
        return new TlsIdentity(Pem.key(text), chain, List.of(chain.getLast()));
    }

    private static Current current(TlsIdentity identity) {
        var name = NodeName.of(identity.chain().getFirst())
                .orElseThrow(() -> new IllegalArgumentException("the certificate contains no node id"));
        return new Current(identity, name, identity.context());
    }

    /** Whether this node has no certificate yet, or one that this CA issued. */
    public boolean accept(CertificateAuthority ca) {
        return issuer().map(Pem.certificates(ca.certificate()).getFirst()::equals)
                .orElse(true);
    }

    /** The certificate of the CA that issued this node's. */
    Optional<X509Certificate> issuer() {
        return Optional.ofNullable(current).map(known -> known.identity.chain().getLast());
    }

    /** Issues a certificate to this node, unless it has a current one with all host names. */
    public synchronized void renew(CertificateAuthority ca, NodeName name) throws IOException {
        if (own != null) {
            return;
        }
        var now = clock.instant();
        var known = current;
        if (known != null
                && known.name.equals(name)
                && HostNames.covers(known.identity.chain().getFirst(), hosts)
                && !isDue(known.identity.chain().getFirst(), now)) {
            return;
        }
        var keys = ClusterCa.newKeys();
        install(keys.getPrivate(), ClusterCa.issue(ca, name, hosts, keys.getPublic(), now, validity));
        LOG.atInfo().addKeyValue("node", name.nodeId()).log("Issued a certificate");
    }

    /**
     * Replaces the key and the certificate. Durable on return.
     *
     * @param chain certificates of the node and the CA in PEM
     */
    public synchronized void install(PrivateKey key, String chain) throws IOException {
        var text = Pem.block("PRIVATE KEY", key.getEncoded()) + chain;
        var next = current(parse(text));
        DurableFiles.createDirectories(directory);
        file().write(new Stored(text));
        current = next;
    }

    /** How often to check whether the certificate has to be renewed: a few times before a short-lived one expires. */
    public Duration checkInterval() {
        return Duration.ofMillis(Math.min(validity.toMillis() / 12, CHECK_MAX.toMillis()));
    }

    Duration validity() {
        return validity;
    }

    private boolean isDue(X509Certificate certificate, Instant now) {
        // A certificate that was issued while the clock was ahead is not valid yet.
        return now.isBefore(certificate.getNotBefore().toInstant())
                || now.isAfter(certificate.getNotAfter().toInstant().minus(validity.dividedBy(3)));
    }

    /** Requires TLS from now on, including after a restart. */
    public synchronized void require() throws IOException {
        if (!required) {
            DurableFiles.createDirectories(directory);
            Marker.at(directory.resolveSibling(REQUIRED)).write(new Marker());
            required = true;
        }
    }

    /**
     * Checks that this node can connect to its peers.
     *
     * @throws DamagedFileException if it uses TLS only, and has lost its certificate
     */
    public void requireCertificate() throws DamagedFileException {
        if (required && current == null) {
            throw new DamagedFileException(file().path(), "and its copy are missing, but the cluster requires TLS");
        }
    }

    /** The certificate's period of validity if {@code time} is outside it; otherwise empty. */
    public Optional<String> validityExcluding(Instant time) {
        return Optional.ofNullable(current).flatMap(known -> {
            var certificate = known.identity.chain().getFirst();
            var from = certificate.getNotBefore().toInstant();
            var to = certificate.getNotAfter().toInstant();
            return Optional.of(from + " to " + to).filter(_ -> time.isBefore(from) || time.isAfter(to));
        });
    }

    /** Expiry time of the certificate; empty without one. */
    public Optional<Instant> expiresAt() {
        return Optional.ofNullable(current)
                .map(known -> known.identity.chain().getFirst().getNotAfter().toInstant());
    }

    @Override
    public Optional<SSLContext> context() {
        return Optional.ofNullable(current).map(Current::context);
    }

    @Override
    public boolean required() {
        return required;
    }

    @Override
    public int node(SSLSession session) throws SSLPeerUnverifiedException {
        var known = current;
        var peer = NodeName.of((X509Certificate) session.getPeerCertificates()[0]);
        if (known == null || peer.isEmpty() || !peer.get().clusterId().equals(known.name.clusterId())) {
            throw new SSLPeerUnverifiedException("the certificate does not belong to a node of this cluster");
        }
        return peer.get().nodeId();
    }
}
