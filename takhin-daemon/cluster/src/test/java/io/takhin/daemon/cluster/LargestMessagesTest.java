package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.LargeBatch;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.SnapshotTransfer;
import io.takhin.daemon.cluster.verify.ReplicaHashes;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.raft.LogPosition;
import io.takhin.raft.peer.PeerLimits;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The largest contents of messages between nodes fit into a frame. */
class LargestMessagesTest {

    private static final int PARTITIONS = 100_000;
    private static final long OFFSET = 1L << 40;

    @Test
    @Tag("long")
    void aDataGroupWithTheLargestTopicCanBeCompared() {
        // Given
        var extents = Collections.nCopies(
                PARTITIONS,
                new ReplicaQuery.Extent(
                        TopicId.parse("X4zjJaY5T06MKVTIGmlyIg"), PARTITIONS - 1, OFFSET, OFFSET, OFFSET, OFFSET));
        var hashed = new ReplicaHashes.Hashed(new LogDigest("f".repeat(32), OFFSET, OFFSET, false, 1000), null);

        // When, Then
        assertFits(new ReplicaHashes.Applied(OFFSET, extents, List.of()), ReplicaHashes.Applied.class);
        assertFits(new ReplicaQuery.Hash(OFFSET, extents), ReplicaQuery.class);
        assertFits(
                new ReplicaHashes.Hashes(OFFSET, Collections.nCopies(PARTITIONS, hashed)), ReplicaHashes.Hashes.class);
    }

    @Test
    @Tag("long")
    void theSizesOfSixtyThousandTopicsWithTheLongestNamesFit() {
        // Given
        var sizes = IntStream.range(0, 60_000)
                .mapToObj(number -> "%0249d".formatted(number))
                .collect(Collectors.toMap(name -> name, _ -> OFFSET));

        // When, Then
        assertFits(new ReplicaQuery.Sizes(sizes), ReplicaQuery.Sizes.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {LargeBatch.MESSAGE_BYTES_MAX, LargeBatch.MESSAGE_BYTES_MAX + 1, 20 << 20})
    void aSnapshotOfAnySizeIsSentInPartsThatFit(int bytes) throws IOException {
        // Given
        var snapshot =
                new Snapshot(new LogPosition(1, OFFSET), new byte[bytes - Snapshot.HEADER_BYTES - Integer.BYTES]);

        // When
        var fetched = SnapshotTransfer.fetch(query -> fitting(
                ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE)
                                instanceof ReplicaQuery.SnapshotPart(var position)
                        ? SnapshotTransfer.part(snapshot, position)
                        : SnapshotTransfer.start(snapshot)));

        // Then
        assertArrayEquals(snapshot.toBytes(), fetched.toBytes());
    }

    private static void assertFits(Record message, Class<?> type) {
        assertEquals(message, RecordJson.read(fitting(RecordJson.toBytes(message)), type, RecordJson.Unknown.REFUSE));
    }

    private static byte[] fitting(byte[] content) {
        assertTrue(content.length <= PeerLimits.MESSAGE_BYTES_MAX, content.length + " bytes");
        return content;
    }
}
