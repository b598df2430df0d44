package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.TakhinException;
import io.takhin.common.http.ChunkedOutput;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.admin.http.HttpExchange;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the results of a produce stream on its own thread. Results that are queued at the same time share one flush.
 */
final class ResponseWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);

    private static final long END_TIMEOUT_MS = 30_000;

    private record Queued(ProduceMessage message, boolean answersFrame) {}

    private final HttpExchange exchange;
    private final StreamAccess access;
    private final ChunkedOutput out;
    private final DataOutputStream data;
    private final Semaphore unanswered;

    // An empty element ends the thread. Bounded by the number of unanswered frames and of added partitions, plus two.
    private final BlockingQueue<Optional<Queued>> queue = new LinkedBlockingQueue<>();
    private final Thread thread;

    ResponseWriter(HttpExchange exchange, StreamAccess access, Semaphore unanswered) throws IOException {
        this.exchange = exchange;
        this.access = access;
        this.unanswered = unanswered;
        this.out = exchange.stream(Streams.FRAMES);
        this.data = new DataOutputStream(out);
        this.thread = Thread.ofVirtual()
                .name(Thread.currentThread().getName() + "-answers")
                .unstarted(this::writeAll);
    }

    /** Confirms that the stream is open and starts the thread. */
    void open(ProduceMessage.Opened opened) throws IOException {
        write(opened);
        out.flush();
        thread.start();
    }

    /** Queues the result of a frame. Thread-safe; never blocks. */
    void answer(ProduceMessage message) {
        queue.add(Optional.of(new Queued(message, true)));
    }

    /** Queues a message about the whole stream. */
    void send(ProduceMessage message) {
        queue.add(Optional.of(new Queued(message, false)));
    }

    /**
     * Waits for {@code ms}.
     *
     * @throws ClosedChannelException as soon as the connection is lost or the client's permission has ended
     */
    void delay(int ms) throws IOException, InterruptedException {
        if (ms > 0 && thread.join(Duration.ofMillis(ms))) {
            throw new ClosedChannelException();
        }
    }

    /** Sends the queued messages and stops the thread. */
    void end() {
        queue.add(Optional.empty());
        try {
            if (!thread.join(Duration.ofMillis(END_TIMEOUT_MS))) {
                exchange.abort();
            }
        } catch (InterruptedException e) {
            exchange.abort();
            Thread.currentThread().interrupt();
        }
    }

    private void writeAll() {
        try {
            boolean more = true;
            while (more) {
                var next = queue.poll(Streams.ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (next == null) {
                    access.require();
                    write(new ProduceMessage.Alive());
                }
                while (next != null && more) {
                    more = next.isPresent();
                    if (more) {
                        write(next.get().message());
                        if (next.get().answersFrame()) {
                            unanswered.release();
                        }
                        next = queue.poll();
                    }
                }
                out.flush();
            }
        } catch (IOException e) {
            // The thread that reads from this connection fails too, and ends the stream.
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("Connection of a produce stream lost");
            exchange.abort();
        } catch (TakhinException e) {
            fail(e.error());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends an idle stream, whose reading thread is waiting for the client. */
    private void fail(AdminError error) {
        try {
            write(new ProduceMessage.Failed(-1, error));
            out.flush();
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("Connection of a produce stream lost");
        } finally {
            exchange.abort();
        }
    }

    private void write(ProduceMessage message) throws IOException {
        Frame.write(data, new Frame.Message(RecordJson.toBytes(message)));
    }
}
