package io.takhin.raft.peer;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a member says in its TLS ClientHello, as the name of an application protocol (RFC 7301) that no server selects.
 * A node that has lost its certificate with its disk can't complete the handshake, but learns from the claim that a
 * cluster still has it as a member. The claim is neither encrypted nor authenticated.
 *
 * @param clusterId the caller's cluster
 * @param nodeId the caller's id
 * @param wanted the id of the member that it wants to reach
 */
public record PeerClaim(String clusterId, int nodeId, int wanted) {

    private static final Pattern FORM = Pattern.compile("takhin/([A-Za-z0-9_-]{1,64})/(\\d{1,9})/(\\d{1,9})/");

    /** The protocols for the ClientHello: none unless a node of a cluster calls a member. */
    String[] protocols() {
        var name = "takhin/" + clusterId + "/" + nodeId + "/" + wanted + "/";
        return FORM.matcher(name).matches() ? new String[] {name} : new String[0];
    }

    /** The claim in the first TLS record of a connection. */
    static Optional<PeerClaim> in(byte[] clientHello) {
        return FORM.matcher(new String(clientHello, StandardCharsets.ISO_8859_1))
                .results()
                .findFirst()
                .map(found -> new PeerClaim(
                        found.group(1), Integer.parseInt(found.group(2)), Integer.parseInt(found.group(3))));
    }
}
