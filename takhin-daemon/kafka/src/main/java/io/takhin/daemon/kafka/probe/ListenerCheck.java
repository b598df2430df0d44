package io.takhin.daemon.kafka.probe;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.KafkaConfig;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.Causes;
import io.takhin.daemon.kafka.api.ProbeIdentity;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.ListenerMismatch;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/**
 * Connects to one Kafka listener of this node as a new client does: TCP to the advertised address, TLS, a SASL login,
 * ApiVersions, Metadata and FindCoordinator. The node has no client certificate, so on a listener that requires one the
 * check ends after the server's certificate.
 *
 * @param advertised the address that the listener advertises
 * @param port the port that it is bound to
 * @param useAdvertised false to connect to the listen address instead
 * @param arrived the number of the probe's requests that have arrived at this listener
 */
public record ListenerCheck(
        String name,
        ListenerConfig listener,
        HostPort advertised,
        int port,
        boolean useAdvertised,
        LongSupplier arrived,
        ClusterState state)
        implements ProbeCheck.Action {

    private static final String GROUP = "takhin-probe";

    @Override
    public void run() throws ProbeException {
        var address = useAdvertised ? advertised : listenAddress();
        try {
            try {
                check(address, useAdvertised);
            } catch (ConnectException e) {
                if (!isPublishedPort()) {
                    throw e;
                }
                address = listenAddress();
                check(address, false);
            }
        } catch (ConnectException | NoRouteToHostException | UnknownHostException e) {
            var text = at(address) + ": " + (e instanceof UnknownHostException ? "unknown host" : e.getMessage())
                    + correction() + ", or set probes.advertised to false if only this node can't reach it";
            throw ProbeException.certain(text);
        } catch (IOException e) {
            throw failure(address, e);
        }
    }

    /**
     * Whether this is a container whose port is published as another port of its host's loopback address. That address
     * does not exist in the container.
     */
    private boolean isPublishedPort() {
        boolean inContainer = System.getenv("container") != null || Files.exists(Path.of("/.dockerenv"));
        return inContainer && listener.listen().isWildcard() && advertised.isLoopback() && advertised.port() != port;
    }

    private HostPort listenAddress() {
        var listen = listener.listen();
        return new HostPort(
                listen.isWildcard() ? InetAddress.getLoopbackAddress().getHostAddress() : listen.host(), port);
    }

    private ProbeException failure(HostPort address, IOException e) {
        if (e.getCause() instanceof CertificateException invalid) {
            var text = at(address) + ": the TLS certificate is "
                    + (invalid instanceof CertificateExpiredException ? "expired: " : "invalid: ")
                    + Causes.text(invalid);
            // A certificate that the cluster issues gets the node's host names shortly after the start.
            return listener.tlsCertificateFile().isEmpty()
                    ? ProbeException.suspected(text, e)
                    : ProbeException.certain(text + "; replace " + listener.tlsCertificateFile());
        }
        var problem = switch (e) {
            case SocketTimeoutException _ -> "no reply within " + ProbeCheck.TIMEOUT.toSeconds() + "s";
            case EOFException _ -> "the connection was closed";
            default -> Causes.text(e);
        };
        return ProbeException.suspected(
                at(address) + ": " + problem + "; check the address, the limits on connections, and the node's log", e);
    }

    private void check(HostPort address, boolean checkHost) throws IOException, ProbeException {
        try (var connection = ProbeConnection.open(address)) {
            if (listener.protocol().withTls()) {
                boolean needsCertificate = listener.tlsClientAuth() == KafkaConfig.ClientAuth.REQUIRED;
                connection.startTls(checkHost, needsCertificate);
                if (needsCertificate) {
                    return;
                }
            }
            long before = arrived.getAsLong();
            connection.call(new ApiVersionsRequest.Builder().build(), ApiVersionsResponse.class);
            if (listener.protocol().usesSasl() && !logIn(connection)) {
                throw foreign(address);
            }
            connection.call(new MetadataRequest.Builder(List.of(), false).build(), MetadataResponse.class);
            if (arrived.getAsLong() == before) {
                throw foreign(address);
            }
            // Skip FindCoordinator while the topic is missing, because the request would create it.
            // A coordinator that lacks this listener can't be found here. That is no fault of this node, and the health
            // reports it as a mismatch, which must not stop the restarts that end it.
            if (state.metadata().topic(Topic.GROUP_METADATA_TOPIC_NAME).isPresent()
                    && !ListenerMismatch.isLacking(name, state.cluster().nodes())) {
                findCoordinator(connection, address);
            }
        }
    }

    /** Logs in with the probe's token (RFC 7628 §3.1); false if the server does not know it. */
    private static boolean logIn(ProbeConnection connection) throws IOException {
        var mechanism = new SaslHandshakeRequestData().setMechanism(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM);
        if (connection
                        .call(new SaslHandshakeRequest.Builder(mechanism).build(), SaslHandshakeResponse.class)
                        .error()
                != Errors.NONE) {
            return false;
        }
        var message = "n,,\1auth=Bearer " + ProbeIdentity.SECRET + "\1\1";
        var token = new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.US_ASCII));
        var response =
                connection.call(new SaslAuthenticateRequest.Builder(token).build(), SaslAuthenticateResponse.class);
        // A server that rejects a token sends a challenge with the reason.
        return response.error() == Errors.NONE && response.saslAuthBytes().length == 0;
    }

    private void findCoordinator(ProbeConnection connection, HostPort address) throws IOException, ProbeException {
        var data = new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                .setCoordinatorKeys(List.of(GROUP));
        var found = connection
                .call(new FindCoordinatorRequest.Builder(data).build(), FindCoordinatorResponse.class)
                .coordinators()
                .getFirst();
        if (found.errorCode() != Errors.NONE.code()) {
            throw ProbeException.suspected(
                    at(address) + ": FindCoordinator returns " + Errors.forCode(found.errorCode()));
        }
    }

    private ProbeException foreign(HostPort address) {
        return ProbeException.certain(at(address) + ": another node or listener answers there" + correction());
    }

    private String correction() {
        return "; correct " + ListenerConfig.section(name) + ".advertised";
    }

    private String at(HostPort address) {
        return "a Kafka client fails at the " + (address.equals(advertised) ? "advertised" : "listen") + " address "
                + address;
    }
}
