package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.EntryParts;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a replica has when snapshots are copied and written at the same time, or can't be written. */
class AppliedStateTest {

    private static final ByteBuffer ALLOCATE = MetadataGroup.toBytes(new MetadataCommand.AllocateProducerIds(10));

    /** A replica of the metadata group with its snapshots. */
    private static final class Node implements SnapshotStore {
        private final MetadataGroup machine =
                new MetadataGroup(new HeapMetadataStore(), new KafkaTopicConfigRules(Map.of()), new RecordedFaults());
        private final Deque<Runnable> background = new ArrayDeque<>();
        private final Snapshotter snapshotter = new Snapshotter("metadata", this, background::add, () -> {});
        private final AppliedState state = new AppliedState(
                machine, snapshotter, new AppliedState.Limits(Long.MAX_VALUE, Long.MAX_VALUE), () -> 0);
        private Optional<Snapshot> onDisk = Optional.empty();
        private boolean full;
        private Runnable whenWriting = () -> {};

        private void apply(long index) throws IOException {
            state.apply(new LogPosition(1, index), ALLOCATE);
        }

        /** Writes the snapshots that are due periodically and when a node stops. */
        private void stop() {
            try {
                state.snapshot();
                state.snapshotNow();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private long nextProducerId() {
            return machine.newest().image().nextProducerId();
        }

        @Override
        public Optional<Snapshot> newest() {
            return onDisk;
        }

        @Override
        public void write(Snapshot snapshot) throws IOException {
            whenWriting.run();
            if (full) {
                throw new IOException("no space left on device");
            }
            onDisk = Optional.of(snapshot);
        }

        @Override
        public long writtenMs(LogPosition at) {
            return 0;
        }
    }

    private static Node leader(long entries) throws IOException {
        var leader = new Node();
        for (long index = 0; index < entries; index++) {
            leader.apply(index);
        }
        leader.state.snapshotNow();
        return leader;
    }

    @Test
    void aCopyWhoseSnapshotCannotBeWrittenCountsEachEntryOnce() throws IOException {
        // Given
        var leader = leader(5);
        var follower = new Node();
        follower.apply(0);
        follower.full = true;
        assertThrows(
                IOException.class,
                () -> follower.state.install(_ -> leader.onDisk.orElseThrow().toBytes(), _ -> {}));

        // When the log continues with entries that the copy has, and one that it lacks
        for (long index = 1; index < 6; index++) {
            follower.apply(index);
        }
        leader.apply(5);

        // Then
        assertEquals(leader.nextProducerId(), follower.nextProducerId());

        // When
        follower.full = false;
        var copied = follower.state.install(_ -> leader.onDisk.orElseThrow().toBytes(), _ -> {});

        // Then
        assertEquals(5, copied.index());
        assertEquals(copied, follower.onDisk.orElseThrow().at());
    }

    @Test
    void aSnapshotThatACopyHasOvertakenIsNotWritten() throws IOException {
        // Given
        var leader = leader(5);
        var follower = new Node();
        follower.apply(0);
        follower.state.snapshot();

        // When
        follower.state.install(_ -> leader.onDisk.orElseThrow().toBytes(), _ -> {});
        follower.background.remove().run();

        // Then
        assertEquals(4, follower.snapshotter.newest().orElseThrow().at().index());
        assertEquals(4, follower.onDisk.orElseThrow().at().index());
    }

    @Test
    void snapshotsDoNotWaitForACopy() throws IOException {
        // Given
        var leader = leader(5);
        var follower = new Node();
        follower.apply(0);
        follower.whenWriting = () -> CompletableFuture.runAsync(follower::stop)
                .orTimeout(10, TimeUnit.SECONDS)
                .join();

        // When
        var copied = follower.state.install(_ -> leader.onDisk.orElseThrow().toBytes(), _ -> {});

        // Then
        assertEquals(4, copied.index());
        assertEquals(copied, follower.onDisk.orElseThrow().at());
    }

    @Test
    void entriesThatFollowACopyAreAppliedOnceWhenRatisPassesThemAgain() throws IOException {
        // Given a copy of entries 0 to 4, and two more that the node applies before Ratis has installed the copy
        var leader = leader(5);
        var follower = new Node();
        follower.apply(0);
        follower.state.install(_ -> leader.onDisk.orElseThrow().toBytes(), _ -> {});
        for (long index = 5; index < 7; index++) {
            leader.apply(index);
            follower.apply(index);
        }

        // When
        follower.state.restart();
        follower.apply(5);
        follower.state.snapshotNow();
        follower.apply(6);

        // Then
        assertEquals(leader.nextProducerId(), follower.nextProducerId());
        assertEquals(6, follower.onDisk.orElseThrow().at().index());
    }

    @Test
    void anEntryThatWasAppliedInPartIsNotPartOfASnapshot() throws IOException {
        // Given
        var node = new Node();
        node.apply(0);
        var listening = node.machine.subscribe(_ -> {
            throw new OutOfMemoryError("planted");
        });
        assertThrows(OutOfMemoryError.class, () -> node.apply(1));
        listening.close();

        // When Ratis tries the entry again, and the node is closed
        assertThrows(IllegalStateException.class, () -> node.apply(1));
        node.stop();

        // Then
        assertEquals(Optional.empty(), node.onDisk);
        assertTrue(node.background.isEmpty());
    }

    /** The three parts of a command with trailing blanks. */
    private static List<ByteBuffer> parts() {
        var parts = new ArrayList<ByteBuffer>();
        EntryParts.split(List.of(ALLOCATE, ByteBuffer.wrap(" ".repeat(5 << 20).getBytes(StandardCharsets.US_ASCII))))
                .forEachRemaining(parts::add);
        return parts;
    }

    @Test
    void anEntryInPartsTakesEffectWithItsLastPartAndDefersSnapshots() throws IOException {
        // Given
        var node = new Node();
        var parts = parts();
        node.state.apply(new LogPosition(1, 0), parts.get(0));
        node.apply(1);
        node.state.apply(new LogPosition(1, 2), parts.get(1));
        node.stop();
        long before = node.nextProducerId();
        boolean deferred = node.onDisk.isEmpty() && node.background.isEmpty();

        // When
        node.state.apply(new LogPosition(1, 3), parts.get(2));
        node.background.remove().run();

        // Then
        assertTrue(deferred);
        assertEquals(before + 10, node.nextProducerId());
        assertEquals(3, node.onDisk.orElseThrow().at().index());
    }

    @Test
    void anEntryWhosePartsAreInterruptedHasNoEffect() throws IOException {
        // Given
        var node = new Node();
        var parts = parts();
        long before = node.nextProducerId();

        // When another term, a cancellation and a gap interrupt it
        node.state.apply(new LogPosition(1, 0), parts.get(0));
        node.state.apply(new LogPosition(1, 1), parts.get(1));
        node.state.apply(new LogPosition(2, 2), parts.get(2));
        long index = 3;
        for (var part : List.of(
                parts.get(0),
                parts.get(1),
                EntryParts.cancellation(),
                parts.get(2),
                parts.get(0),
                parts.get(2),
                parts.get(0))) {
            node.state.apply(new LogPosition(2, index++), part);
        }
        node.state.passed(new LogPosition(3, index));
        node.state.snapshotNow();

        // Then
        assertEquals(before, node.nextProducerId());
        assertEquals(index, node.onDisk.orElseThrow().at().index());
    }

    @Test
    void aSnapshotThatExceedsAMessageIsCopiedInParts() throws IOException {
        // Given
        var body = new byte[LargeBatch.MESSAGE_BYTES_MAX + 1];
        new Random(1).nextBytes(body);
        var snapshot = new Snapshot(new LogPosition(1, 2), body);

        // When
        var copy = SnapshotTransfer.fetch(query -> {
            var answer = RecordJson.read(query, ReplicaQuery.class, RecordJson.Unknown.REFUSE)
                            instanceof ReplicaQuery.SnapshotPart(var position)
                    ? SnapshotTransfer.part(snapshot, position)
                    : SnapshotTransfer.start(snapshot);
            assertTrue(answer.length <= LargeBatch.MESSAGE_BYTES_MAX);
            return answer;
        });

        // Then
        assertArrayEquals(body, copy.body());
    }
}
