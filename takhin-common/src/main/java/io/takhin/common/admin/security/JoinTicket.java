package io.takhin.common.admin.security;

import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.util.Base64;
import java.util.List;

/**
 * The token that {@code takhin security join-token} prints: everything that one new node needs to join.
 *
 * @param caHash SHA-256 of the cluster's certificate authority, hexadecimal: the new node trusts no other
 * @param members admin addresses of members, each HOST:PORT
 */
public record JoinTicket(String id, String secret, int nodeId, String clusterId, String caHash, List<String> members) {

    private static final String PREFIX = "takhin-join_";

    /** The text form, as printed. */
    public String text() {
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(RecordJson.toBytes(this));
    }

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text is not a join token
     */
    public static JoinTicket parse(String text) {
        try {
            if (text.startsWith(PREFIX)) {
                var json = Base64.getUrlDecoder()
                        .decode(text.substring(PREFIX.length()).strip());
                return RecordJson.read(json, JoinTicket.class, RecordJson.Unknown.IGNORE);
            }
        } catch (IllegalArgumentException | JsonFormatException e) {
            throw new IllegalArgumentException("not a token of takhin security join-token", e);
        }
        throw new IllegalArgumentException("not a token of takhin security join-token");
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "join token of node " + nodeId;
    }
}
