package io.takhin.daemon.kafka.probe;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

class AnyIssuerTest {

    private final Map<String, KeyPair> keys = new HashMap<>();

    @Test
    void acceptsAServersChainEvenWithAnExpiredRoot() throws Exception {
        var chain = new X509Certificate[] {
            certificate("node", "ca", 1, purpose(KeyPurposeId.id_kp_serverAuth)),
            certificate("ca", "root", 1),
            certificate("root", "root", -1)
        };

        assertDoesNotThrow(() -> new AnyIssuer().checkServerTrusted(chain, "EC"));
    }

    @Test
    void refusesAnExpiredIntermediate() throws Exception {
        var reason = refusal(certificate("node", "ca", 1), certificate("ca", "root", -1));

        assertTrue(reason.startsWith("its intermediate CA CN=ca is valid only from"), reason);
    }

    @Test
    void refusesAnIntermediateWithAnotherKeyOrPurpose() throws Exception {
        var own = certificate("node", "ca", 1);
        var forClients = certificate("ca", "root", 1, purpose(KeyPurposeId.id_kp_clientAuth));
        assertEquals("CN=ca in its chain is not a CA for servers", refusal(own, forClients));
        keys.remove("ca");

        var reason = refusal(own, certificate("ca", "root", 1));

        assertTrue(reason.startsWith("its chain is not valid"), reason);
    }

    @Test
    void refusesACertificateThatIsNotForServers() throws Exception {
        var encryption = Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.dataEncipherment));

        assertEquals(
                "its extended key usage lacks serverAuth",
                refusal(certificate("node", "ca", 1, purpose(KeyPurposeId.id_kp_clientAuth))));
        assertEquals(
                "its extended key usage lacks serverAuth",
                refusal(certificate("node", "ca", 1, purpose(KeyPurposeId.anyExtendedKeyUsage))));
        assertEquals("its key usage lacks digitalSignature", refusal(certificate("node", "ca", 1, encryption)));
    }

    @Test
    void refusesAChainThatBreaksTheConstraintsOfItsCas() throws Exception {
        var own = certificate("node", "ca", 1);
        var noSigning = Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        var unknown = Extension.create(new ASN1ObjectIdentifier("1.2.3.4"), true, DERNull.INSTANCE);
        assertEquals(
                "CN=ca in its chain is not a CA for servers", refusal(own, certificate("ca", "root", 1, noSigning)));
        var reason = refusal(own, certificate("ca", "root", 1, unknown), certificate("root", "root", 1));
        assertTrue(reason.startsWith("its chain is not valid"), reason);
    }

    private static String refusal(X509Certificate... chain) {
        return assertThrows(CertificateException.class, () -> new AnyIssuer().checkServerTrusted(chain, "EC"))
                .getMessage();
    }

    private static Extension purpose(KeyPurposeId purpose) throws IOException {
        return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
    }

    private KeyPair keys(String name) throws GeneralSecurityException {
        keys.putIfAbsent(name, KeyPairGenerator.getInstance("EC").generateKeyPair());
        return keys.get(name);
    }

    /** A certificate of a CA, unless its subject is "node". */
    private X509Certificate certificate(String subject, String issuer, int daysLeft, Extension... extensions)
            throws Exception {
        var builder = new JcaX509v3CertificateBuilder(
                new X500Name("CN=" + issuer),
                BigInteger.ONE,
                Date.from(Instant.now().minus(Duration.ofDays(10))),
                Date.from(Instant.now().plus(Duration.ofDays(daysLeft))),
                new X500Name("CN=" + subject),
                keys(subject).getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(!subject.equals("node")));
        for (var extension : extensions) {
            builder.addExtension(extension);
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(keys(issuer).getPrivate())));
    }
}
