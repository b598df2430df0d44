package io.takhin.daemon.app.restore;

import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.backup.Backup;
import io.takhin.daemon.cluster.apply.InitialSnapshots;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Rehearses a restore: fills a directory as a real one does, opens it again as a node would, and compares it with the
 * restore point. It needs no cluster and opens no port. Used by one thread.
 */
public final class RestoreRehearsal {

    private static final int READ_BYTES = 4 << 20;

    private final RestorePoint point;

    /** For each partition, a checksum over the end offsets and CRCs of its batches in the backup. */
    private final Map<PartitionId, CRC32C> expected = new HashMap<>();

    private final ByteBuffer scratch = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);

    RestoreRehearsal(RestorePoint point) {
        this.point = point;
    }

    /**
     * Restores into an empty directory and checks the result. The caller deletes the directory.
     *
     * @param progress called with the number of bytes of batches restored so far
     * @throws TakhinException with BAD_DATA if the backup is damaged, or the result differs from the restore point
     */
    public static void run(Path directory, BackupInput input, LongConsumer progress) throws IOException {
        var rehearsal = new RestoreRehearsal(input.point());
        var node = new DirectoryRestore.Node(1, "127.0.0.1:7000", 1, "");
        DirectoryRestore.restore(directory, node, input, rehearsal::expect, progress);
        rehearsal.compare(directory);
    }

    /** Notes batches that the result must have. */
    void expect(BackupInput.Batches read) {
        add(read.partition(), read.batches(), expected.computeIfAbsent(read.partition(), _ -> new CRC32C()));
    }

    /**
     * Adds the complete batches that have records of the restore point to the checksum, and returns the offset after
     * the last complete batch.
     */
    private long add(PartitionId partition, ByteBuffer batches, CRC32C checksum) {
        long next = -1;
        int end = BatchHeader.endOfWhole(batches);
        for (int at = batches.position(); at < end; at += (int) BatchFormat.sizeAt(batches, at)) {
            next = BatchFormat.endOffsetAt(batches, at);
            if (next <= point.partition(partition).end() && batches.getInt(at + BatchFormat.COUNT) > 0) {
                checksum.update(scratch.clear()
                        .putLong(next)
                        .putInt(batches.getInt(at + BatchFormat.CRC))
                        .flip());
            }
        }
        return next;
    }

    /** Compares a restored directory with the restore point. */
    void compare(Path directory) throws IOException {
        var node = NodeIdentity.of(directory).orElseThrow();
        var image = InitialSnapshots.metadata(directory, new RaftGroupIds(node.clusterId(), node.dataGroups()));
        var wanted = point.metadata();
        var restored = Backup.metadataOf(image);
        require(restored.topics().equals(wanted.topics()), "the topics differ");
        require(Set.copyOf(restored.configs()).equals(Set.copyOf(wanted.configs())), "the configs differ");
        require(Set.copyOf(restored.requesters()).equals(Set.copyOf(wanted.requesters())), "the requesters differ");
        require(Set.copyOf(restored.users()).equals(Set.copyOf(wanted.users())), "the users differ");
        require(Set.copyOf(restored.superusers()).equals(Set.copyOf(wanted.superusers())), "the superusers differ");
        require(Set.copyOf(restored.acls()).equals(Set.copyOf(wanted.acls())), "the ACLs differ");
        require(Set.copyOf(restored.quotas()).equals(Set.copyOf(wanted.quotas())), "the quotas differ");
        require(restored.authorization() == wanted.authorization(), "the authorization differs");
        try (var store = DirectoryRestore.logs(directory)) {
            store.open(image.clusterId(), image.topics(), (_, _) -> {});
            for (var topic : image.topicsByName()) {
                for (var id : topic.partitions().toList()) {
                    compare(
                            topic.name() + "-" + id.partition(),
                            store.replica(id).orElseThrow());
                }
            }
        }
    }

    private void compare(String name, ReplicaLog log) throws IOException {
        var stored = point.partition(log.id());
        require(
                log.startOffset() == stored.start(),
                name + " starts at " + log.startOffset() + ", not " + stored.start());
        require(log.endOffset() >= stored.end(), name + " ends at " + log.endOffset() + ", before " + stored.end());
        log.advanceHighWatermark(log.endOffset());
        require(log.lastStableOffset() == log.endOffset(), name + " has an open transaction");
        var found = new CRC32C();
        for (long next = stored.start(); next >= 0 && next < stored.end(); ) {
            if (!(log.read(new ReadRequest(next, READ_BYTES, true, Isolation.READ_UNCOMMITTED))
                    instanceof Outcome.Done<ReadResult>(var result))) {
                break;
            }
            var batches = ByteBuffer.allocate(result.records().sizeBytes());
            result.records().read(batches, 0);
            next = add(log.id(), batches.flip(), found);
        }
        require(
                found.getValue()
                        == expected.getOrDefault(log.id(), new CRC32C()).getValue(),
                "the records of " + name + " differ");
    }

    private static void require(boolean condition, String difference) {
        if (!condition) {
            throw TakhinException.of(
                    ErrorCode.BAD_DATA, "the restored cluster is not the restore point: " + difference);
        }
    }
}
