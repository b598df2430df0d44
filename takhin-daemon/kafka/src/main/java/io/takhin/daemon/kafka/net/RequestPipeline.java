package io.takhin.daemon.kafka.net;

import io.takhin.daemon.kafka.api.Reply;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the requests of a {@link Processor}'s connections and sends the responses in the order of the requests. Stops
 * reading connections that have too many requests in flight or get no memory. Owned by the processor's thread.
 */
final class RequestPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(RequestPipeline.class);

    /**
     * Time to send the remaining responses after the client closed its sending half. Usually the client is gone, and
     * its requests are then cancelled.
     */
    private static final long LAST_RESPONSES_MAX_NS = TimeUnit.SECONDS.toNanos(3);

    private final Selector selector;
    private final RequestStarter starter;
    private final RequestMemory memory;
    private final int maxInFlight;
    private final Consumer<Exchange> ended;
    private final Consumer<Connection> closer;
    /**
     * Connections with a frame that can't be parsed yet, without memory for a response, or whose client has closed its
     * sending half.
     */
    private final Set<Connection> waiting = new HashSet<>();

    /**
     * Creates a pipeline for the connections of a selector.
     *
     * @param ended called when a reply is available, on any thread; {@link #advance} then sends it
     * @param closer closes a connection
     */
    RequestPipeline(
            Selector selector,
            RequestStarter starter,
            RequestMemory memory,
            int maxInFlight,
            Consumer<Exchange> ended,
            Consumer<Connection> closer) {
        this.selector = selector;
        this.starter = starter;
        this.memory = memory;
        this.maxInFlight = maxInFlight;
        this.ended = ended;
        this.closer = closer;
    }

    /** Whether {@link #retryWaiting} must be called. */
    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Called when the client has closed its sending half. Returns whether the connection stays open for pending
     * responses.
     */
    boolean endInput(Connection connection) {
        boolean staysOpen = connection.endInput();
        if (staysOpen) {
            waiting.add(connection);
        }
        return staysOpen;
    }

    /** Continues connections that waited for memory, and closes those that have sent their last response. */
    void retryWaiting() {
        for (var connection : List.copyOf(waiting)) {
            waiting.remove(connection);
            var parked = connection.parked();
            if (connection.closed()) {
                continue;
            }
            if (parked != null) {
                connection.park(null);
                receive(connection, parked);
            } else {
                advance(connection);
            }
        }
    }

    /** Parses a complete frame and starts the request if it is the next one. */
    void receive(Connection connection, IncomingFrame frame) {
        var channel = channel(connection.id);
        if (channel.isEmpty()) {
            frame.close();
            return;
        }
        try {
            if (!starter.admits(connection, frame)) {
                connection.park(frame);
                advance(connection);
                return;
            }
            var exchange = starter.parse(connection, channel.get(), frame);
            exchange.ifPresent(connection::add);
            advance(connection);
        } catch (InvalidRequestException e) {
            frame.close();
            starter.logClosed(connection, "malformed request: " + e.getMessage());
            closer.accept(connection);
        } catch (AuthenticationException e) {
            frame.close();
            starter.logClosed(connection, "reauthentication failed: " + e.getMessage());
            closer.accept(connection);
        } catch (IOException e) {
            frame.close();
            closer.accept(connection);
        }
    }

    /** Sends the responses and starts the requests that are next, then pauses or resumes reading. */
    void advance(Connection connection) {
        startNext(connection);
        for (var next = connection.nextToSend(); next.isPresent(); next = connection.nextToSend()) {
            if (!answer(next.get())) {
                connection.sendLater(next.get());
                waiting.add(connection);
                break;
            }
            if (connection.closed()) {
                return;
            }
            startNext(connection);
        }
        if (connection.isFinished(System.nanoTime(), LAST_RESPONSES_MAX_NS)) {
            closer.accept(connection);
            return;
        }
        boolean queueFull = memory.queueFull() && connection.queued();
        boolean throttled = connection.isThrottled();
        boolean full = connection.inFlight() >= maxInFlight
                || throttled
                || connection.parked() != null
                || connection.inputEnded()
                || queueFull;
        if (throttled || queueFull || connection.parked() != null || connection.inputEnded()) {
            waiting.add(connection);
        }
        if (full != connection.muted() && channel(connection.id).isPresent()) {
            connection.muted(full);
            if (full) {
                selector.mute(connection.id);
            } else {
                selector.unmute(connection.id);
            }
        }
    }

    private void startNext(Connection connection) {
        for (var next = connection.nextToStart(); next.isPresent(); next = connection.nextToStart()) {
            if (!next.get().reserveResponse()) {
                waiting.add(connection);
                return;
            }
            starter.start(next.get(), ended);
        }
    }

    /** Sends a response; false if there is no memory for it yet. */
    private boolean answer(Exchange exchange) {
        var connection = exchange.connection;
        var reply = starter.reply(exchange);
        starter.throttle(exchange, reply);
        exchange.releaseBytes();
        switch (reply) {
            case Reply.Answer(var response) -> {
                return send(exchange, response);
            }
            case Reply.None() -> exchange.release();
            case Reply.Close(var reason) -> {
                exchange.release();
                starter.logClosed(connection, "the client expects no response to its request, which failed: " + reason);
                closer.accept(connection);
            }
        }
        return true;
    }

    private boolean send(Exchange exchange, AbstractResponse response) {
        var connection = exchange.connection;
        try {
            if (channel(connection.id).isPresent()) {
                var admitted = starter.admitted(exchange, response);
                if (admitted.isEmpty()) {
                    // Keep the response, so that the next attempt to send it does not handle or log a failure again.
                    exchange.started(Reply.now(response));
                    return false;
                }
                var send = new ResponseSend(exchange.context.buildResponseSend(admitted.get()));
                connection.sending(exchange, send);
                selector.send(new NetworkSend(connection.id, send));
                if (exchange.request.apiKey() == ApiKeys.PRODUCE) {
                    writeNow(connection);
                }
            } else {
                exchange.release();
            }
        } catch (RuntimeException e) {
            LOG.atError()
                    .addKeyValue("api", exchange.context.header.apiKey().name)
                    .addKeyValue("connection", connection.id)
                    .setCause(e)
                    .log("Closing a Kafka connection: could not write a response");
            exchange.release();
            closer.accept(connection);
        }
        return true;
    }

    /**
     * Writes a response without asking the selector whether that is possible, which takes three more system calls. The
     * selector writes what is left, and handles failures.
     */
    private void writeNow(Connection connection) {
        var channel = selector.channel(connection.id);
        if (channel == null || !channel.ready() || !channel.hasSend()) {
            return;
        }
        try {
            channel.write();
            if (channel.maybeCompleteSend() != null) {
                connection.sent();
            }
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("connection", connection.id).setCause(e).log("Could not write a response");
        }
    }

    Optional<KafkaChannel> channel(String id) {
        return Optional.ofNullable(selector.channel(id)).or(() -> Optional.ofNullable(selector.closingChannel(id)));
    }
}
