package io.takhin.cli.record.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.client.ConsumeStream;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeMessage.Range;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResumableStreamTest {

    private static final ConsumeRequest REQUEST =
            new ConsumeRequest(List.of("t"), List.of(), OffsetSpec.START, null, true, false);

    /** A stream whose node fails at once, or that has reached its end. */
    private record Script(List<Range> ranges, Optional<AdminError> failure) implements ConsumeStream {
        @Override
        public ConsumeMessage.Opened opened() {
            return new ConsumeMessage.Opened(ranges);
        }

        @Override
        public Optional<Frame.Batches> next(Duration timeout) {
            if (failure.isPresent()) {
                throw new TakhinException(failure.get());
            }
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    private final List<ConsumeRequest> requests = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private ResumableStream stream(ErrorCode... failures) {
        return stream(Stream.of(failures)
                .map(code -> AdminError.of(code, "consume: lost the connection to db1:7070"))
                .toArray(AdminError[]::new));
    }

    private ResumableStream stream(AdminError... failures) {
        var first = List.of(new Range("t", 0, 5, null), new Range("t", 1, 0, 9L));
        var client = new FakeAdminClient().consumeStreams(request -> {
            requests.add(request);
            var ranges = request.ranges() == null ? first : request.ranges();
            int attempt = requests.size();
            return new Script(
                    ranges, attempt > failures.length ? Optional.empty() : Optional.of(failures[attempt - 1]));
        });
        return new ResumableStream(client, REQUEST, Duration.ofSeconds(1), () -> Long.MAX_VALUE, notes::add);
    }

    @Test
    void continuesAtTheNextOffsetOfEachPartition() throws InterruptedException {
        // Given
        try (var stream = stream(ErrorCode.UNREACHABLE, ErrorCode.UNREACHABLE)) {
            stream.read(1, 3);

            // When
            var waited = assertThrows(TakhinException.class, () -> stream.next(Duration.ofSeconds(1)));
            stream.read(0, 7);
            assertThrows(TakhinException.class, () -> stream.next(Duration.ofSeconds(1)));
            var end = stream.next(Duration.ofSeconds(1));

            // Then
            assertEquals(ErrorCode.DEADLINE, waited.error().code());
            assertEquals(Optional.empty(), end);
            assertEquals(
                    List.of(new Range("t", 0, 5, null, 0, null), new Range("t", 1, 4, 9L, 0, null)),
                    requests.get(1).ranges());
            assertEquals(
                    List.of(new Range("t", 0, 8, null, 0, null), new Range("t", 1, 4, 9L, 0, null)),
                    requests.get(2).ranges());
            assertEquals(2, notes.size());
        }
    }

    @Test
    void leavesANodeWhoseDiskFailedIfThereIsAnother() throws InterruptedException {
        // Given
        var failed = new AdminError(ErrorCode.STORAGE, "the replica of t-0 is offline", true, Applied.NO, null);
        try (var stream = stream(failed)) {
            stream.read(0, 5);

            // When
            assertThrows(TakhinException.class, () -> stream.next(Duration.ofSeconds(1)));
            var end = stream.next(Duration.ofSeconds(1));

            // Then
            assertEquals(Optional.empty(), end);
            assertEquals(
                    List.of(new Range("t", 0, 6, null, 0, null), new Range("t", 1, 0, 9L, 0, null)),
                    requests.get(1).ranges());
        }
    }

    @Test
    void endsWhenTheDiskOfTheOnlyNodeFailed() {
        // Given
        try (var stream = stream(ErrorCode.STORAGE)) {

            // When
            var ended = assertThrows(TakhinException.class, () -> stream.next(Duration.ofSeconds(1)));

            // Then
            assertEquals(ErrorCode.STORAGE, ended.error().code());
            assertEquals(1, requests.size());
        }
    }

    @Test
    void doesNotRepeatARequestThatWasRefused() {
        // Given
        try (var stream = stream(ErrorCode.UNAUTHORIZED)) {

            // When
            var refused = assertThrows(TakhinException.class, () -> stream.next(Duration.ofSeconds(1)));

            // Then
            assertEquals(ErrorCode.UNAUTHORIZED, refused.error().code());
            assertEquals(1, requests.size());
        }
    }
}
