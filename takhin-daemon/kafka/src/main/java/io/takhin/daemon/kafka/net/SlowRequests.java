package io.takhin.daemon.kafka.net;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Runs requests that may take long, on separate threads. Clients take turns on these threads, so a client with many
 * such requests delays another client only by the request that is running. Requests that are probably short have
 * threads of their own. Thread-safe.
 */
final class SlowRequests {

    private final Turns large;
    private final Turns others;

    /**
     * Creates a scheduler on two executors.
     *
     * @param large runs requests that are known to take long
     * @param others runs the requests of connections on which an earlier request took long, which may have been caused
     *     by other processes on the machine
     */
    SlowRequests(Executor large, Executor others) {
        this.large = new Turns(large);
        this.others = new Turns(others);
    }

    /** Runs the requests of one client: a user, or an address without a login. */
    Executor of(KafkaPrincipal user, InetAddress address, boolean isLarge) {
        var client = user.equals(KafkaPrincipal.ANONYMOUS) ? address : user;
        return request -> (isLarge ? large : others).add(client, request);
    }

    private static final class Turns {

        private final Executor threads;
        private final SequencedMap<Object, Queue<Runnable>> clients = new LinkedHashMap<>();

        private Turns(Executor threads) {
            this.threads = threads;
        }

        private void add(Object client, Runnable request) {
            synchronized (clients) {
                clients.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(request);
            }
            threads.execute(this::runNext);
        }

        /** Runs the oldest request of the client whose turn it is. Called once for each submitted request. */
        private void runNext() {
            Runnable request;
            synchronized (clients) {
                var next = Objects.requireNonNull(clients.pollFirstEntry());
                request = next.getValue().remove();
                if (!next.getValue().isEmpty()) {
                    clients.putLast(next.getKey(), next.getValue());
                }
            }
            request.run();
        }
    }
}
