package io.takhin.common.admin.client;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.StoredReply;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.json.RecordShape;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Admin client over HTTP/1.1 on plain sockets. The JDK's client would add 70 ms to the start of each command.
 *
 * <p>Calls share one connection and are sequential; each stream has its own connection. Thread-safe.
 */
public final class HttpAdminClient implements AdminClient {

    /** How long retryable errors are retried, within the deadline. */
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    private static final long BACKOFF_FIRST_MS = 50;
    private static final long BACKOFF_MAX_MS = 500;

    private final Connector connector;
    private final CountDownLatch closed = new CountDownLatch(1);

    // The connection of the last call, kept for the next one; guarded by this.
    private @Nullable Connection idle;

    /** A client for these endpoints, tried in order; connects on the first call. */
    public HttpAdminClient(List<Endpoint> endpoints) {
        this(endpoints, Login.NONE);
    }

    /** A client for these endpoints that authenticates with a login. */
    public HttpAdminClient(List<Endpoint> endpoints, Login login) {
        this.connector = new Connector(endpoints, login);
    }

    @Override
    public <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request, Duration timeout) {
        var deadline = Deadline.in(timeout);
        var retries = deadline.atMost(RETRY_MAX);
        var body = RecordJson.toBytes(request);
        long backoffMs = BACKOFF_FIRST_MS;
        while (true) {
            try {
                return attempt(method, request, body, deadline);
            } catch (TakhinException e) {
                boolean later = e.error().retryable()
                        && e.error().applied() == Applied.NO
                        && e.error().code() != ErrorCode.UNREACHABLE
                        && e.error().code() != ErrorCode.DEADLINE;
                if (!later || retries.leftMs() <= backoffMs || awaitClosed(backoffMs)) {
                    throw e;
                }
                backoffMs = Math.min(backoffMs * 2, BACKOFF_MAX_MS);
            }
        }
    }

    /**
     * A round over the endpoints. A read tries the next endpoint after any failure; a change only if it was never sent.
     */
    private <R extends Record> R attempt(AdminMethod<?, R> method, Record request, byte[] body, Deadline deadline) {
        boolean read = method.kind() == AdminMethod.Kind.READ;
        var round = connector.round(deadline);
        var connection = reusable();
        while (true) {
            if (connection == null) {
                connection = round.next();
            }
            boolean done = false;
            try {
                connection.send(method.path(), deadline, body, false);
                var response = connection.receive(deadline);
                var reply = response.ok() ? response.bytes() : null;
                var error = response.ok() ? null : response.error();
                done = response.keepAlive() && !response.noLeader(); // so that a retry looks for a ready node
                if (reply != null) {
                    return parse(method, reply);
                }
                throw new TakhinException(Objects.requireNonNull(error));
            } catch (IOException e) {
                if (!read
                        || Failures.late(e, deadline)
                        || Thread.currentThread().isInterrupted()) {
                    boolean harmless = read || Boolean.TRUE.equals(RecordShape.member(request, "dryRun"));
                    throw Failures.whileWaiting(connection.endpoint(), method.name(), harmless, deadline, e);
                }
                round.failed(connection.endpoint(), e);
            } finally {
                if (done) {
                    keep(connection);
                } else {
                    connection.close();
                }
            }
            connection = null;
        }
    }

    private static <R extends Record> R parse(AdminMethod<?, R> method, byte[] reply) {
        if (!StoredReply.class.isAssignableFrom(method.reply())) {
            return RecordJson.read(reply, method.reply(), RecordJson.Unknown.IGNORE);
        }
        try {
            return RecordJson.read(reply, method.reply(), RecordJson.Unknown.REFUSE);
        } catch (JsonFormatException e) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the node runs another build of takhin, and this one can't store all of its reply to "
                                    + method.name() + " (" + e.getMessage() + ")",
                            e)
                    .withHint("run the command with the same build as the node");
        }
    }

    @Override
    public ProduceStream produce(ProduceOpen open, ProduceStream.Listener listener, Duration timeout) {
        return HttpProduceStream.open(connector, open, listener, Deadline.in(timeout));
    }

    @Override
    public ConsumeStream consume(ConsumeRequest request, Duration timeout) {
        return HttpConsumeStream.open(connector, request, Deadline.in(timeout));
    }

    @Override
    public WatchStream watch(WatchRequest request, Duration timeout) {
        return HttpWatchStream.open(connector, request, Deadline.in(timeout));
    }

    @Override
    public void close() {
        closed.countDown();
        connector.close();
        var connection = takeIdle();
        if (connection != null) {
            connection.close();
        }
    }

    private synchronized @Nullable Connection takeIdle() {
        var connection = idle;
        idle = null;
        return connection;
    }

    /** The idle connection, unless the server has closed it. */
    private @Nullable Connection reusable() {
        var connection = takeIdle();
        if (connection != null && connection.stale()) {
            connection.close();
            return null;
        }
        return connection;
    }

    private synchronized void keep(Connection connection) {
        if (idle != null || closed.getCount() == 0) {
            connection.close();
        } else {
            idle = connection;
        }
    }

    private boolean awaitClosed(long ms) {
        try {
            return closed.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Path prefix of the protocol's streams. */
    static String path(String stream) {
        return AdminMethods.PATH_PREFIX + stream;
    }

    /** An error that changed nothing. */
    static TakhinException unreachable(String message) {
        var error = AdminError.of(ErrorCode.UNREACHABLE, message);
        return new TakhinException(
                message.contains(Connection.ADMIN_PORT_NEEDED) // a server is running, so no hint
                        ? error
                        : error.withHint("start the daemon with: systemctl start takhin; or one for a trial with:"
                                + " takhin serve --dev"));
    }
}
