package io.takhin.common.admin.client;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.PortKind;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Translates I/O failures of a connection. */
final class Failures {

    private Failures() {}

    /** A short description of the cause. */
    static String cause(IOException e) {
        // A switch over patterns generates a class at run time, which adds 12 ms to a command that finds no daemon.
        if (e instanceof UnknownHostException) {
            return "unknown host";
        }
        if (e instanceof SocketTimeoutException) {
            return "timed out";
        }
        if (e instanceof NoRouteToHostException) {
            return "no route to host";
        }
        if (Connection.NO_ANSWER.equals(e.getMessage())) {
            return Connection.NO_ANSWER;
        }
        if (e instanceof EOFException || e instanceof ClosedChannelException) {
            return "the connection was closed";
        }
        var text = text(e);
        return e instanceof ConnectException && text.contains("refused") ? "connection refused" : text;
    }

    private static String text(IOException e) {
        var message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message.toLowerCase(Locale.ROOT);
    }

    /**
     * Probes an endpoint that has closed the connection, and returns an error message if it is a Kafka or Raft port.
     */
    static Optional<String> wrongPort(Endpoint endpoint, IOException e) {
        boolean closed = e instanceof EOFException
                || e instanceof ClosedChannelException
                || e instanceof SSLException
                || e.getClass() == SocketException.class;
        return closed && !endpoint.isLocal()
                ? PortKind.ADMIN
                        .mismatch(endpoint.toString())
                        .map(kind -> "that is " + kind + "; " + Connection.ADMIN_PORT_NEEDED)
                : Optional.empty();
    }

    /** Whether the deadline passed; sockets round to milliseconds and may time out slightly earlier. */
    static boolean late(IOException e, Deadline deadline) {
        return e instanceof SocketTimeoutException || deadline.passed();
    }

    /** The error for a request that was sent, at least partly, but not answered. */
    static TakhinException whileWaiting(
            Endpoint endpoint, String what, boolean read, Deadline deadline, IOException e) {
        var applied = read ? Applied.NO : Applied.UNKNOWN;
        if (late(e, deadline)) {
            return new TakhinException(
                    new AdminError(
                            ErrorCode.DEADLINE,
                            what + ": timed out waiting for " + endpoint,
                            read,
                            applied,
                            read ? "raise --timeout" : "check whether the change was made before you retry"),
                    e);
        }
        var wrong = wrongPort(endpoint, e);
        if (wrong.isPresent()) {
            return HttpAdminClient.unreachable(endpoint + ": " + wrong.get());
        }
        return new TakhinException(
                new AdminError(
                        ErrorCode.INTERNAL,
                        what + ": lost the connection to " + endpoint + " before the answer: " + cause(e),
                        read,
                        applied,
                        read ? null : "check whether the change was made before you retry"),
                e);
    }

    /** The error for a failed stream. */
    static AdminError lost(Endpoint endpoint, String what, Applied applied, IOException e) {
        return new AdminError(
                ErrorCode.UNREACHABLE,
                what + ": lost the connection to " + endpoint + ": " + cause(e),
                true,
                applied,
                null);
    }
}
