package io.takhin.daemon.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The node that a certificate names, as the URI {@code takhin://CLUSTER/ID} among its alternative names. */
public record NodeName(String clusterId, int nodeId) {

    private static final int URI = 6;
    private static final Pattern FORM = Pattern.compile("takhin://([A-Za-z0-9_-]{1,64})/(\\d{1,9})");

    public String uri() {
        return "takhin://" + clusterId + "/" + nodeId;
    }

    /** The node that a certificate names; empty if it names none. */
    public static Optional<NodeName> of(X509Certificate certificate) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? Optional.empty()
                    : names.stream().flatMap(name -> parse(name).stream()).findFirst();
        } catch (CertificateParsingException e) {
            return Optional.empty();
        }
    }

    private static Optional<NodeName> parse(List<?> name) {
        var matcher = FORM.matcher(name.size() == 2 && name.getFirst().equals(URI) ? (String) name.getLast() : "");
        return matcher.matches()
                ? Optional.of(new NodeName(matcher.group(1), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }
}
