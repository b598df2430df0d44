package io.takhin.daemon.security;

import io.takhin.daemon.tls.NodeName;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs certificates. Only this class uses BouncyCastle, so that it is loaded only when a certificate is issued. */
final class CertificateIssuer {

    /** Allowed difference between the clocks of nodes. */
    private static final Duration SKEW = Duration.ofHours(1);

    /** A CA is never replaced, so it must be valid even if the clock was ahead at its creation. */
    private static final Instant CA_START = Instant.parse("2000-01-01T00:00:00Z");

    private static final int SERIAL_BITS = 127;

    private CertificateIssuer() {}

    /** Creates the self-signed certificate of a CA. */
    static X509Certificate ca(String name, PublicKey key, PrivateKey signer, Instant now, Duration validity) {
        var subject = new X500Principal("CN=" + name);
        return sign(signer, () -> {
            var builder = new JcaX509v3CertificateBuilder(
                    subject, serial(), Date.from(CA_START), Date.from(now.plus(validity)), subject, key);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
            return builder;
        });
    }

    /**
     * Creates a node's certificate, valid for clients and servers.
     *
     * @param hosts the names and IP addresses that Kafka clients connect to
     */
    static X509Certificate node(
            X509Certificate ca,
            PrivateKey signer,
            NodeName name,
            Collection<String> hosts,
            PublicKey key,
            Instant now,
            Duration validity) {
        var subject = new X500Principal("CN=node-" + name.nodeId());
        return sign(signer, () -> {
            var builder = new JcaX509v3CertificateBuilder(
                    ca, serial(), Date.from(now.minus(SKEW)), Date.from(now.plus(validity)), subject, key);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
            }));
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names(name, hosts)));
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(ca));
            return builder;
        });
    }

    private static GeneralName[] names(NodeName name, Collection<String> hosts) {
        return Stream.concat(
                        Stream.of(new GeneralName(GeneralName.uniformResourceIdentifier, name.uri())),
                        hosts.stream()
                                .map(host -> new GeneralName(
                                        HostNames.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host)))
                .toArray(GeneralName[]::new);
    }

    private interface Content {
        X509v3CertificateBuilder builder() throws IOException, GeneralSecurityException;
    }

    private static X509Certificate sign(PrivateKey key, Content content) {
        try {
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key);
            return new JcaX509CertificateConverter()
                    .getCertificate(content.builder().build(signer));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("could not sign a certificate", e);
        }
    }

    private static BigInteger serial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1);
    }
}
