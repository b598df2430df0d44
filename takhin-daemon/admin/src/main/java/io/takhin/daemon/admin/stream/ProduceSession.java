package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.config.Limit;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.TopicId;
import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.admin.AdminMemory;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Rejections;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A produce stream. The connection's thread reads frames and passes them to the backend, with many in flight. A
 * {@link ResponseWriter} sends the results in order of completion.
 */
final class ProduceSession {

    @Limit(
            of = "Unacknowledged frames of one produce stream",
            value = "the stream is not read from until some are acknowledged")
    private static final int FRAMES_MAX = 4096;

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(60);

    /** Maximum size of a stream's in-flight batches: enough to keep a disk busy, and small enough for many streams. */
    @Limit(
            of = "Unacknowledged batches of one produce stream",
            value = "the stream is not read from until some are acknowledged")
    private static final int STREAM_BYTES_MAX = 16 << 20;

    private final HttpExchange exchange;
    private final StreamAccess access;
    private final Function<Frame.Batches, CompletableFuture<Outcome<Appended>>> appends;
    private final FrameSource frames;
    private final AdminMemory all;
    private final IntUnaryOperator delayMs;
    private final BytePool own = new BytePool("produce-stream", STREAM_BYTES_MAX);

    // One permit for each frame from its arrival until its result is sent. This bounds the queue of results.
    private final Semaphore unanswered = new Semaphore(FRAMES_MAX);

    /**
     * Creates a session.
     *
     * @param all the memory for the frames of all streams
     * @param delayMs for how long to delay a frame with this many bytes of batches because of quotas, in ms
     */
    ProduceSession(
            HttpExchange exchange,
            StreamAccess access,
            Function<Frame.Batches, CompletableFuture<Outcome<Appended>>> appends,
            FrameSource frames,
            AdminMemory all,
            IntUnaryOperator delayMs) {
        this.exchange = exchange;
        this.access = access;
        this.appends = appends;
        this.frames = frames;
        this.all = all;
        this.delayMs = delayMs;
    }

    /** Serves the stream until it ends. */
    void run(ProduceMessage.Opened opened, ClusterState state) throws IOException {
        var answers = new ResponseWriter(exchange, access, unanswered);
        answers.open(opened);
        boolean completed = false;
        try (var _ = reportGrowth(opened, state, answers)) {
            readAll(answers);
            completed = awaitAnswers();
            if (!completed) {
                answers.send(new ProduceMessage.Failed(
                        -1, Call.unknown("timed out waiting for the results of some frames", Applied.UNKNOWN)));
            }
        } catch (TakhinException e) {
            answers.send(new ProduceMessage.Failed(-1, e.error()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!completed) {
                exchange.closeAfter();
            }
            answers.end();
        }
    }

    private static Subscription reportGrowth(ProduceMessage.Opened opened, ClusterState state, ResponseWriter answers) {
        var id = TopicId.parse(opened.topicId());
        var reported = new AtomicInteger(opened.partitions());
        Consumer<MetadataImage> report = image -> image.topic(id).ifPresent(topic -> {
            if (reported.getAndAccumulate(topic.partitionCount(), Math::max) < topic.partitionCount()) {
                answers.send(new ProduceMessage.Grown(topic.partitionCount()));
            }
        });
        var subscription = state.onMetadata(report);
        report.accept(state.metadata());
        return subscription;
    }

    private boolean awaitAnswers() throws InterruptedException {
        return unanswered.tryAcquire(FRAMES_MAX, MEMORY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void readAll(ResponseWriter answers) throws IOException, InterruptedException {
        while (true) {
            var size = frames.awaitBatches();
            if (size.isEmpty()) {
                return;
            }
            int taken = size.getAsInt();
            // The delay comes before the frame is read, so that the frame takes no memory meanwhile, and clients can't
            // reconnect to avoid the delay.
            answers.delay(delayMs.applyAsInt(taken));
            access.require();
            if (!unanswered.tryAcquire(MEMORY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw overloaded();
            }
            // A large frame reserves the stream's whole memory, so that no other frame is in flight: it may be
            // forwarded in parts, which later frames would overtake.
            int ofStream = taken > BatchFormat.LARGE_BYTES ? STREAM_BYTES_MAX : taken;
            int large = taken > BatchFormat.LARGE_BYTES ? taken : 0;
            if (!own.reserve(ofStream, MEMORY_TIMEOUT)) {
                unanswered.release();
                throw overloaded();
            }
            if (large > 0 && !all.largeBatches().reserve(large, MEMORY_TIMEOUT)) {
                own.release(ofStream);
                unanswered.release();
                throw overloaded();
            }
            var arrival = all.produce().arrival();
            Runnable release = () -> {
                arrival.close();
                own.release(ofStream);
                all.largeBatches().release(large);
            };
            boolean handedOver = false;
            try {
                append(
                        large > 0 ? frames.largeBatches(large) : frames.batches(arrival, MEMORY_TIMEOUT),
                        release,
                        answers);
                handedOver = true;
            } finally {
                if (!handedOver) {
                    release.run();
                }
            }
        }
    }

    private static TakhinException overloaded() {
        return TakhinException.of(
                ErrorCode.OVERLOADED, "the log is overloaded: timed out waiting for memory for another frame");
    }

    private void append(Frame.Batches frame, Runnable release, ResponseWriter answers) {
        // Runs on a backend thread, so it must not block.
        var _ = appends.apply(frame).whenComplete((outcome, fault) -> {
            release.run();
            answers.answer(answer(frame, outcome, fault));
        });
    }

    private static ProduceMessage answer(
            Frame.Batches frame, @Nullable Outcome<Appended> outcome, @Nullable Throwable fault) {
        return switch (outcome) {
            case null ->
                new ProduceMessage.Failed(
                        frame.ticket(),
                        Call.fault(fault == null ? new IOException("no outcome") : fault, Applied.UNKNOWN));
            case Outcome.Done<Appended>(var appended) ->
                new ProduceMessage.Acked(frame.ticket(), frame.partition(), appended.baseOffset());
            case Outcome.Rejected<Appended>(var rejection) ->
                new ProduceMessage.Failed(frame.ticket(), Rejections.error(rejection));
            case Outcome.Unknown<Appended>(var message) ->
                new ProduceMessage.Failed(frame.ticket(), Call.unknown(message, Applied.UNKNOWN));
        };
    }
}
