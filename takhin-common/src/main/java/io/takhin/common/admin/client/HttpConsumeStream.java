package io.takhin.common.admin.client;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.record.Expirations;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads frames of batches from a chunked response. */
final class HttpConsumeStream implements ConsumeStream {

    private static final String WHAT = "consume";

    private final Connector connector;
    private final Connection connection;
    private final FrameInput in;
    private final ConsumeMessage.Opened opened;
    private final List<ConsumeMessage.Range> remaining;
    private Expirations expirations = Expirations.NONE;
    private Optional<ConsumeMessage.Deleted> deleted = Optional.empty();
    private boolean ended;

    private HttpConsumeStream(Connector connector, Connection connection, ConsumeRequest request, Deadline deadline)
            throws IOException {
        this.connector = connector;
        this.connection = connection;
        connection.send(HttpAdminClient.path(WHAT), deadline, RecordJson.toBytes(request), false);
        var response = connection.receive(deadline).orThrow();
        this.in = new FrameInput(connection, response.body(), new byte[Frame.USUAL_BATCHES_BYTES]);
        this.opened = awaitOpened(deadline);
        this.remaining = new ArrayList<>(opened.ranges());
    }

    static HttpConsumeStream open(Connector connector, ConsumeRequest request, Deadline deadline) {
        return connector.stream(
                deadline, connection -> new HttpConsumeStream(connector, connection, request, deadline));
    }

    /** May wait until the topics exist. */
    private ConsumeMessage.Opened awaitOpened(Deadline deadline) throws IOException {
        while (true) {
            switch (parse(in.next(deadline).orElseThrow(HttpConsumeStream::tornOff))) {
                case ConsumeMessage.Opened answer -> {
                    return answer;
                }
                case ConsumeMessage.Failed(var error) -> throw new TakhinException(error);
                case ConsumeMessage.Alive alive -> {
                    // heartbeat while waiting
                }
                case ConsumeMessage.Ended end ->
                    throw new IOException("the server closed the stream before it was open");
                case ConsumeMessage.Remaining _,
                        ConsumeMessage.Expired _,
                        ConsumeMessage.Deleted _,
                        ConsumeMessage.Found _,
                        ConsumeMessage.Skipped _ ->
                    throw new IOException("received results before the stream was open");
            }
        }
    }

    @Override
    public ConsumeMessage.Opened opened() {
        return opened;
    }

    @Override
    public Optional<Frame.Batches> next(Duration timeout) {
        var deadline = Deadline.in(timeout);
        deleted = Optional.empty();
        try {
            while (!ended) {
                var frame = in.next(deadline).orElseThrow(HttpConsumeStream::tornOff);
                if (frame instanceof Frame.Batches batches) {
                    return Optional.of(batches);
                }
                switch (parse(frame)) {
                    case ConsumeMessage.Ended end -> ended = true;
                    case ConsumeMessage.Failed(var error) -> throw connector.failed(connection, error);
                    case ConsumeMessage.Alive alive -> {
                        // heartbeats have no content
                    }
                    case ConsumeMessage.Opened again -> throw new IOException("the stream was opened twice");
                    case ConsumeMessage.Remaining(var range, var start, var end) -> {
                        var before = remaining.get(range);
                        remaining.set(range, new ConsumeMessage.Range(before.topic(), before.partition(), start, end));
                        return Optional.of(new Frame.Batches(0, range, ByteBuffer.allocate(0)));
                    }
                    case ConsumeMessage.Expired(var range, var endOffset, var hash) -> {
                        expirations = new Expirations(endOffset, hash);
                        return Optional.of(new Frame.Batches(0, range, ByteBuffer.allocate(0)));
                    }
                    case ConsumeMessage.Deleted offsets -> {
                        deleted = Optional.of(offsets);
                        return Optional.of(new Frame.Batches(0, offsets.range(), ByteBuffer.allocate(0)));
                    }
                    case ConsumeMessage.Found _, ConsumeMessage.Skipped _ ->
                        throw new IOException("received text instead of batches");
                }
            }
            return Optional.empty();
        } catch (SocketTimeoutException e) {
            throw TakhinException.of(ErrorCode.DEADLINE, "timed out waiting for records");
        } catch (IOException e) {
            throw new TakhinException(Failures.lost(connection.endpoint(), WHAT, Applied.NO, e), e);
        }
    }

    @Override
    public ConsumeMessage.Range remaining(int range) {
        return remaining.get(range);
    }

    @Override
    public Expirations expirations() {
        return expirations;
    }

    @Override
    public Optional<ConsumeMessage.Deleted> deleted() {
        return deleted;
    }

    @Override
    public void close() {
        connector.release(connection);
    }

    private static IOException tornOff() {
        return new IOException("the server closed the stream");
    }

    private static ConsumeMessage parse(Frame frame) throws IOException {
        if (frame instanceof Frame.Message(var json)) {
            return Messages.read(json, ConsumeMessage.class);
        }
        throw new IOException("received batches before the stream was open");
    }
}
