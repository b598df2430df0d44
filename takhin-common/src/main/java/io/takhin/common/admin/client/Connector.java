package io.takhin.common.admin.client;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Opens connections: endpoints are tried in order, starting with the last one that worked. */
final class Connector implements AutoCloseable {

    /** Timeout for connecting to one of several endpoints, and for its readiness check. */
    private static final Duration TRY = Duration.ofSeconds(1);

    private static final byte[] NO_ARGUMENTS = {'{', '}'};

    private final List<Endpoint> endpoints;
    private final Login login;
    private final Set<Connection> streams = ConcurrentHashMap.newKeySet();
    private volatile int preferred;
    private volatile boolean closed;

    Connector(List<Endpoint> endpoints, Login login) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs an endpoint");
        }
        this.endpoints = List.copyOf(endpoints);
        this.login = login;
    }

    /** Starts a round over the endpoints. */
    Round round(Deadline deadline) {
        if (login.tokens() != null && !endpoints.getFirst().isLocal()) {
            // Get the token before the round, because that may take longer than the timeout for one endpoint.
            var _ = login.tokens().get();
        }
        return new Round(deadline, preferred);
    }

    private void register(Connection connection) {
        streams.add(connection);
        if (closed) {
            connection.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        for (var stream : streams) {
            stream.close();
        }
    }

    /**
     * Opens a stream on its own connection, which is closed with the client. If the disk of a node failed, tries the
     * next one.
     *
     * @throws TakhinException if no endpoint accepts it
     */
    <S> S stream(Deadline deadline, Opener<S> opener) {
        var round = round(deadline);
        while (true) {
            var connection = round.next();
            boolean opened = false;
            try {
                register(connection);
                var stream = opener.open(connection);
                opened = true;
                return stream;
            } catch (TakhinException e) {
                if (e.error().code() != ErrorCode.STORAGE || !round.hasNext()) {
                    throw e;
                }
                round.failed(connection.endpoint(), new IOException(e.error().message(), e));
            } catch (IOException e) {
                if (Failures.late(e, deadline) || Thread.currentThread().isInterrupted()) {
                    throw Failures.whileWaiting(connection.endpoint(), "opening a stream", true, deadline, e);
                }
                round.failed(connection.endpoint(), e);
            } finally {
                if (!opened) {
                    release(connection);
                }
            }
        }
    }

    /**
     * Handles the failure of an open stream, and returns the exception to throw. The next stream starts with the next
     * endpoint. A failed disk is retryable if there is another endpoint, and an expired token is retryable if it was
     * renewed.
     */
    TakhinException failed(Connection connection, AdminError error) {
        preferred = (endpoints.indexOf(connection.endpoint()) + 1) % endpoints.size();
        boolean retryable = error.retryable()
                || connection.isRenewable(error)
                || (error.code() == ErrorCode.STORAGE && endpoints.size() > 1);
        return new TakhinException(
                new AdminError(error.code(), error.message(), retryable, error.applied(), error.hint()));
    }

    /** Closes a stream's connection. */
    void release(Connection connection) {
        streams.remove(connection);
        connection.close();
    }

    /** Requests a stream on a new connection and waits for the response. */
    @FunctionalInterface
    interface Opener<S> {
        S open(Connection connection) throws IOException;
    }

    /** A round over the endpoints. */
    final class Round {

        private final Deadline deadline;
        private final int start;
        private final List<Map.Entry<Endpoint, IOException>> failures = new ArrayList<>();
        private int tried;

        private Round(Deadline deadline, int start) {
            this.deadline = deadline;
            this.start = start;
        }

        /**
         * Connects to the next endpoint that answers. Of several, one whose node is ready comes first: a node may
         * accept connections while it is stopped, cut off from the others, or starting.
         *
         * @throws TakhinException with UNREACHABLE and the cause for each endpoint if none is left
         */
        Connection next() {
            var notReady = new ArrayList<Connection>();
            while (tried < endpoints.size()) {
                int index = (start + tried++) % endpoints.size();
                var endpoint = endpoints.get(index);
                try {
                    var connection = connect(endpoint);
                    if (endpoints.size() > 1 && !isReady(connection)) {
                        notReady.add(connection);
                        continue;
                    }
                    preferred = index;
                    notReady.forEach(Connection::close);
                    return connection;
                } catch (IOException e) {
                    failed(endpoint, e);
                }
            }
            if (notReady.isEmpty()) {
                throw HttpAdminClient.unreachable("no endpoint reachable: " + causes());
            }
            notReady.subList(1, notReady.size()).forEach(Connection::close);
            return notReady.getFirst();
        }

        private Connection connect(Endpoint endpoint) throws IOException {
            return Connection.connect(endpoint, login, endpoints.size() > 1 ? deadline.atMost(TRY) : deadline);
        }

        /**
         * Sends {@code cluster.info}. Only a reply that says "not ready" or "no leader" counts as not ready: any other
         * error is reported by the actual request.
         */
        private boolean isReady(Connection connection) throws IOException {
            boolean usable = false;
            try {
                var limit = deadline.atMost(TRY);
                connection.send(AdminMethods.CLUSTER_INFO.path(), limit, NO_ARGUMENTS, false);
                var response = connection.receive(limit);
                var reply = response.bytes();
                usable = response.keepAlive();
                if (!usable) {
                    throw new EOFException();
                }
                return response.ok()
                        ? RecordJson.read(reply, ClusterInfo.class, RecordJson.Unknown.IGNORE)
                                .ready()
                        : !response.noLeader();
            } finally {
                if (!usable) {
                    connection.close();
                }
            }
        }

        /** Whether there are endpoints that were not tried yet. */
        boolean hasNext() {
            return tried < endpoints.size();
        }

        /** Records why an endpoint failed. */
        void failed(Endpoint endpoint, IOException cause) {
            failures.add(Map.entry(endpoint, cause));
        }

        private String causes() {
            return failures.stream()
                    .map(each -> each.getKey() + ": "
                            + Failures.wrongPort(each.getKey(), each.getValue())
                                    .orElseGet(() -> Failures.cause(each.getValue())))
                    .collect(Collectors.joining("; "));
        }
    }
}
