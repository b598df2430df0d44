package io.takhin.daemon.kafka.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FetchSessionsTest {

    private static final Uuid TOPIC = new Uuid(1, 2);

    @Test
    void returnsOnlyChangedPartitions() {
        // Given
        var session = new FetchSession(1, true, requested(3));
        session.selectChanged(List.of(fetched(0, 5), fetched(1, 6), fetched(2, 7)));
        // When
        var news = session.selectChanged(List.of(fetched(0, 5), fetched(1, 9), fetched(2, 7)));
        // Then
        assertEquals(
                List.of(1), news.stream().map(each -> each.key().partition()).toList());
    }

    @Test
    void returnsEachErrorAndTheFirstSuccessAfterIt() {
        // Given
        var session = new FetchSession(1, true, requested(1));
        session.selectChanged(List.of(fetched(0, 5)));
        var failed = FetchedPartition.refused(key(0), Errors.NOT_LEADER_OR_FOLLOWER);
        // When
        int first = session.selectChanged(List.of(failed)).size();
        int second = session.selectChanged(List.of(failed)).size();
        int end = session.selectChanged(List.of(fetched(0, 5))).size();
        // Then
        assertEquals(List.of(1, 1, 1), List.of(first, second, end));
    }

    @Test
    void addsChangesAndRemovesPartitions() {
        // Given
        var session = new FetchSession(1, true, requested(3));
        // When
        var all =
                session.update(List.of(new RequestedPartition(key(1), new FetchPosition(77, 10, -1))), List.of(key(0)));
        // Then
        assertEquals(
                List.of(1, 2), all.stream().map(each -> each.key().partition()).toList());
        assertEquals(77, all.get(0).position().offset());
    }

    @Test
    void rejectsAnUnexpectedEpoch() {
        // Given
        var session = new FetchSession(1, true, requested(1));
        // When
        var first = session.advance(1, true);
        var again = session.advance(1, true);
        var byName = session.advance(2, false);
        // Then
        assertEquals(Errors.NONE, first);
        assertEquals(Errors.INVALID_FETCH_SESSION_EPOCH, again);
        assertEquals(Errors.FETCH_SESSION_TOPIC_ID_ERROR, byName);
    }

    @Test
    void opensNoSessionWhileAllAreInUse() {
        // Given
        var sessions = new FetchSessions(2, 2000);
        var first = sessions.open(true, requested(1)).orElseThrow();
        sessions.open(true, requested(1));
        // When
        var third = sessions.open(true, requested(1));
        sessions.end(first.id());
        var fourth = sessions.open(true, requested(1));
        // Then
        assertTrue(third.isEmpty());
        assertTrue(fourth.isPresent());
        assertEquals(2, sessions.size());
        assertTrue(sessions.use(first.id()).isEmpty());
    }

    @Test
    void limitsThePartitionsOfAllSessionsTogether() {
        // Given
        var sessions = new FetchSessions(10, 3500);
        assertTrue(sessions.open(true, requested(8)).isPresent());
        // Then
        assertTrue(sessions.open(true, requested(3)).isEmpty());
        assertTrue(sessions.admits(2));
        assertFalse(sessions.admits(3));
    }

    @Test
    void hasOnePendingPollForEachSession() {
        // Given
        var sessions = new FetchSessions(2, 1000);
        var session = sessions.open(true, requested(1)).orElseThrow();
        var first = new CompletableFuture<List<FetchedPartition>>();
        session.registerPoll(first);
        // When
        var second = new CompletableFuture<List<FetchedPartition>>();
        session.registerPoll(second);
        // Then
        assertEquals(List.of(), first.orTimeout(10, TimeUnit.SECONDS).join());
        assertFalse(second.isDone());
    }

    @Test
    void endsThePollOfASessionThatEnds() {
        // Given
        var sessions = new FetchSessions(2, 1000);
        var session = sessions.open(true, requested(1)).orElseThrow();
        var pending = new CompletableFuture<List<FetchedPartition>>();
        session.registerPoll(pending);
        // When
        sessions.end(session.id());
        var late = new CompletableFuture<List<FetchedPartition>>();
        session.registerPoll(late);
        // Then
        assertEquals(List.of(), pending.orTimeout(10, TimeUnit.SECONDS).join());
        assertEquals(List.of(), late.orTimeout(10, TimeUnit.SECONDS).join());
    }

    private static List<RequestedPartition> requested(int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(number -> new RequestedPartition(key(number), new FetchPosition(0, 1000, -1)))
                .toList();
    }

    private static FetchKey key(int partition) {
        return new FetchKey(TOPIC, "", partition);
    }

    private static FetchedPartition fetched(int partition, long highWatermark) {
        return new FetchedPartition(
                key(partition),
                new PartitionData().setHighWatermark(highWatermark).setLogStartOffset(0));
    }
}
