package io.takhin.daemon.kafka.coordinator;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Divides among clients the memory that is left for new consumer groups or transactional ids once most of the limit is
 * used. A client that creates them without end uses up only its own allowance, so others can still start. Thread-safe.
 *
 * <p>Some clients derive their client id from the group or the transactional id. So all clients of a user at one
 * address also share an allowance, which is twice that of one client id.
 */
public final class ClientAllowances {

    /** The allowance of one client id is the limit divided by this: 2 %. */
    private static final int CLIENT_DIVISOR = 50;

    /** Bounds the memory of the counts. Further clients have no allowance. */
    private static final int CLIENTS_MAX = 10_000;

    private final Map<String, Long> byOrigin = new HashMap<>();
    private final Map<Client, Long> byClient = new HashMap<>();

    /**
     * The sender of a request.
     *
     * @param origin its user and IP address
     * @param idHash the hash code of its client id, which can be long
     */
    public record Client(String origin, int idHash) {

        /** The client that has sent a request. */
        public static Client of(RequestContext context) {
            return new Client(
                    context.principal() + "@" + context.clientAddress(),
                    String.valueOf(context.clientId()).hashCode());
        }
    }

    ClientAllowances() {}

    /**
     * Takes bytes from a client's allowance.
     *
     * @param limitBytes the limit of the whole state
     * @return false, without a change, if too little is left
     */
    synchronized boolean take(Client client, long bytes, long limitBytes) {
        long allowance = limitBytes / CLIENT_DIVISOR;
        long ofClient = byClient.getOrDefault(client, 0L) + bytes;
        long ofOrigin = byOrigin.getOrDefault(client.origin, 0L) + bytes;
        if (ofClient > allowance
                || ofOrigin > 2 * allowance
                || (byClient.size() >= CLIENTS_MAX && !byClient.containsKey(client))) {
            return false;
        }
        byClient.put(client, ofClient);
        byOrigin.put(client.origin, ofOrigin);
        return true;
    }

    /** Gives all clients their whole allowance again. */
    synchronized void renew() {
        if (!byClient.isEmpty()) {
            byClient.clear();
            byOrigin.clear();
        }
    }
}
