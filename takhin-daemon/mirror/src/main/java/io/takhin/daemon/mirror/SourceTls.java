package io.takhin.daemon.mirror;

import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.config.HostPort;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** TLS for connections to a source. */
final class SourceTls {

    private SourceTls() {}

    /** Throws an IllegalArgumentException if a certificate or the key is invalid. */
    static SSLContext context(MirrorSource.Tls tls) {
        List<X509Certificate> cas = tls.cas().isEmpty() ? List.of() : Pem.certificates(tls.cas());
        return tls.key().isEmpty()
                ? TlsIdentity.trusting(cas)
                : new TlsIdentity(Pem.key(tls.key()), Pem.certificates(tls.certificate()), cas).context();
    }

    /** Runs the TLS handshake. */
    static Socket encrypt(Socket tcp, HostPort address, MirrorSource.Tls tls) throws IOException {
        var socket =
                (SSLSocket) context(tls).getSocketFactory().createSocket(tcp, address.host(), address.port(), true);
        var parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(tls.skipHostCheck() ? null : "HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}
