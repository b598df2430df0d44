package io.takhin.daemon.security;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Host names and IP addresses in certificates (RFC 5280, subjectAltName). */
final class HostNames {

    private static final int DNS = 2;
    private static final int IP = 7;

    private HostNames() {}

    /** Whether a text is an IP address. */
    static boolean isAddress(String host) {
        try {
            return !InetAddress.ofLiteral(host).getHostAddress().isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether a certificate names all of these hosts. */
    static boolean covers(X509Certificate certificate, Collection<String> hosts) {
        return of(certificate)
                .containsAll(hosts.stream().map(HostNames::canonical).toList());
    }

    private static Set<String> of(X509Certificate certificate) {
        var found = new HashSet<String>();
        try {
            var names = certificate.getSubjectAlternativeNames();
            for (var name : names == null ? List.<List<?>>of() : names) {
                if (name.getFirst().equals(DNS) || name.getFirst().equals(IP)) {
                    found.add(canonical((String) name.get(1)));
                }
            }
        } catch (CertificateParsingException e) {
            return Set.of();
        }
        return found;
    }

    private static String canonical(String host) {
        return isAddress(host) ? InetAddress.ofLiteral(host).getHostAddress() : host.toLowerCase(Locale.ROOT);
    }
}
