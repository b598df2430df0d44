package io.takhin.common.admin.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The root certificate that a server presents: the last one of its chain. It is not verified; the user compares the
 * hash, as with an SSH host key.
 *
 * @param pem its certificate
 * @param hash the certificate's SHA-256, hexadecimal
 */
public record PresentedCa(String pem, String hash) {

    /**
     * Reads a server's certificate chain in a TLS handshake, which is then aborted. Empty if the server does not speak
     * TLS.
     *
     * @throws IOException if it can't be reached
     */
    public static Optional<PresentedCa> of(Endpoint endpoint, Duration timeout) throws IOException {
        var seen = new Seen();
        int timeoutMs = Math.clamp(timeout.toMillis(), 1, 10_000);
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), timeoutMs);
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {seen}, new SecureRandom());
            var secured =
                    (SSLSocket) context.getSocketFactory().createSocket(socket, endpoint.host(), endpoint.port(), true);
            secured.setSoTimeout(timeoutMs);
            secured.startHandshake();
        } catch (SSLException e) {
            // The trust manager aborts the handshake once it has the certificates. Without them the server does not
            // speak TLS.
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
        return Optional.ofNullable(seen.last).map(PresentedCa::of);
    }

    private static PresentedCa of(X509Certificate certificate) {
        try {
            var bytes = certificate.getEncoded();
            var text = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                    .encodeToString(bytes);
            return new PresentedCa(
                    "-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n",
                    HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a parsed certificate can be encoded", e);
        }
    }

    /** Records the last certificate and rejects the chain. */
    private static final class Seen implements X509TrustManager {

        private volatile @Nullable X509Certificate last;

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("not a server");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            last = chain[chain.length - 1];
            throw new CertificateException("the chain is only recorded");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
