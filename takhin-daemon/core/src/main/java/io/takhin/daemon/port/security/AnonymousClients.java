package io.takhin.daemon.port.security;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The clients of this node that sent requests without a login; enforced permissions would refuse them. Keeps the newest
 * {@value #CLIENTS_MAX} of the last 24 hours in memory. Thread-safe.
 */
public final class AnonymousClients {

    /** The maximum number of clients. */
    static final int CLIENTS_MAX = 1000;

    private static final Duration AGE_MAX = Duration.ofHours(24);
    private static final int NAME_CHARS_MAX = 100;

    private final InstantSource clock;
    private final LinkedHashMap<Key, Instant> lastSeen = new LinkedHashMap<>();

    private record Key(boolean kafka, InetAddress address, String name) {}

    /**
     * A client.
     *
     * @param kafka whether it used the Kafka listener, not the admin listener
     * @param address its IP address
     * @param name its client id and library, as reported
     * @param lastSeen time of a recent request, at most an hour before the last one
     */
    public record Client(boolean kafka, String address, String name, Instant lastSeen) {}

    /** Creates an empty list. */
    public AnonymousClients(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Records a request without a login. It is called for every such request, so the texts are built only when they are
     * read.
     */
    public synchronized void seen(boolean kafka, InetAddress address, String name) {
        var key = new Key(kafka, address, name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)));
        lastSeen.remove(key);
        lastSeen.put(key, clock.instant());
        if (lastSeen.size() > CLIENTS_MAX) {
            lastSeen.pollFirstEntry();
        }
    }

    /** The clients of the last 24 hours, the newest last. */
    public synchronized List<Client> recent() {
        var start = clock.instant().minus(AGE_MAX);
        lastSeen.values().removeIf(time -> time.isBefore(start));
        return lastSeen.entrySet().stream()
                .map(entry -> client(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Client client(Key key, Instant lastSeen) {
        return new Client(key.kafka, key.address.getHostAddress(), key.name.replaceAll("\\p{Cntrl}", "?"), lastSeen);
    }
}
