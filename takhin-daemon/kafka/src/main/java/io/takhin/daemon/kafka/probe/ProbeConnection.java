package io.takhin.daemon.kafka.probe;

import io.takhin.common.config.HostPort;
import io.takhin.daemon.kafka.api.ProbeIdentity;
import io.takhin.daemon.port.ProbeCheck;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A blocking connection of the client probe to a Kafka listener. Each step has a timeout. Used by one thread. */
final class ProbeConnection implements AutoCloseable {

    /** The probe's responses list at most the nodes of a cluster. */
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private static final int TIMEOUT_MS = (int) ProbeCheck.TIMEOUT.toMillis();

    private final Socket tcp = new Socket();
    private final HostPort address;
    private Socket socket = tcp;
    private int correlationId;
    private boolean certificateAccepted;

    private ProbeConnection(HostPort address) {
        this.address = address;
    }

    /** Connects to the first address of the host that accepts the connection, as clients do. */
    static ProbeConnection open(HostPort address) throws IOException {
        IOException failure = new UnknownHostException(address.host());
        for (var ip : InetAddress.getAllByName(address.host())) {
            var connection = new ProbeConnection(address);
            try {
                connection.tcp.connect(new InetSocketAddress(ip, address.port()), TIMEOUT_MS);
                connection.tcp.setSoTimeout(TIMEOUT_MS);
                connection.tcp.setTcpNoDelay(true);
                return connection;
            } catch (IOException e) {
                connection.close();
                failure = e;
            }
        }
        throw failure;
    }

    /**
     * Runs the TLS handshake. The server's certificates must pass {@link AnyIssuer}. Their root is not checked, because
     * only the clients know whom they trust.
     *
     * @param checkHost whether the certificate must be issued for the host of the address
     * @param stopAtCertificate whether to close the connection as soon as the certificate is accepted. The listener
     *     would count a handshake without a required client certificate as a failed login
     * @throws IOException with a {@link CertificateException} as its cause if the certificate is invalid
     */
    void startTls(boolean checkHost, boolean stopAtCertificate) throws IOException {
        try {
            // A new context each time: a resumed session would not present the certificate.
            var context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new NoCertificate(stopAtCertificate)},
                    new TrustManager[] {new AnyIssuer()},
                    null);
            var tls = (SSLSocket) context.getSocketFactory().createSocket(tcp, address.host(), address.port(), true);
            var parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(checkHost ? "HTTPS" : null);
            tls.setSSLParameters(parameters);
            socket = tls;
            tls.startHandshake();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        } catch (IOException e) {
            if (!certificateAccepted) {
                throw e;
            }
        }
    }

    /** Sends a request and returns its response. */
    <R extends AbstractResponse> R call(AbstractRequest request, Class<R> type) throws IOException {
        var header = new RequestHeader(request.apiKey(), request.version(), ProbeIdentity.SECRET, ++correlationId);
        var body = request.serializeWithHeader(header);
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
        var in = new DataInputStream(socket.getInputStream());
        int size = in.readInt();
        if (size < 0 || size > RESPONSE_BYTES_MAX) {
            throw new ProtocolException("the response is not one of Kafka's protocol");
        }
        var response = new byte[size];
        in.readFully(response);
        return type.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(response), header));
    }

    @Override
    public void close() {
        Utils.closeQuietly(socket, "connection of the client probe");
    }

    /**
     * A key manager without a client certificate. The JDK requests that certificate only after it has accepted the
     * server's certificate.
     */
    private final class NoCertificate extends X509ExtendedKeyManager {

        private final boolean closes;

        NoCertificate(boolean closes) {
            this.closes = closes;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, Socket asking) {
            if (closes) {
                certificateAccepted = true;
                Utils.closeQuietly(tcp, "connection of the client probe");
            }
            return null;
        }

        @Override
        public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket asking) {
            return null;
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String alias) {
            return null;
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return null;
        }
    }
}
