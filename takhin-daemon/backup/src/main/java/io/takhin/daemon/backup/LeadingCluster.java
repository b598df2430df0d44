package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.model.PartitionId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.BlockingCall;
import io.takhin.daemon.port.ChangeOptions;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The cluster as the writer on its metadata leader sees it. The leader of each partition uploads its records, so the
 * work is spread over the nodes. If that fails, this node reads and uploads them itself. Writing fails once this node
 * no longer leads the metadata, which ends even a long copy. Thread-safe.
 */
final class LeadingCluster implements BackupSession.Cluster {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** For how long a node that could not upload is not asked again. */
    private static final Duration BYPASS = Duration.ofSeconds(30);

    private final Backend backend;
    private final BackupPeers peers;
    private final ClusterOffsets offsets;
    private final Uploader local;
    private final Supplier<BandwidthLimit> newLimit;
    private final CountDownLatch closing;
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();

    /** What this node knows about the uploads of a node. */
    private static final class Node {
        final Semaphore uploads = new Semaphore(Uploader.UPLOADS, true);
        final BandwidthLimit limit;
        volatile long bypassedUntilNanos = System.nanoTime();

        Node(BandwidthLimit limit) {
            this.limit = limit;
        }
    }

    LeadingCluster(ClusterOffsets offsets, Uploader local, long bytesPerSecond, CountDownLatch closing) {
        this.backend = offsets.backend();
        this.peers = offsets.peers();
        this.offsets = offsets;
        this.local = local;
        this.newLimit = () -> new BandwidthLimit(bytesPerSecond, closing);
        this.closing = closing;
    }

    /** Whether this node leads the metadata and is not closing its backup. */
    boolean leads() {
        var view = backend.cluster();
        return closing.getCount() > 0 && view.controllerId().equals(OptionalInt.of(view.nodeId()));
    }

    private void requireLeader() throws IOException {
        if (!leads()) {
            throw new IOException("this node no longer leads the metadata");
        }
    }

    @Override
    public String clusterId() {
        return backend.metadata().clusterId();
    }

    @Override
    public Set<String> writers() throws IOException {
        requireLeader();
        return new TreeSet<>(backend.metadata().control().backupWriters());
    }

    @Override
    public Set<String> register(String writer, List<String> forgotten) throws IOException {
        requireLeader();
        var registered = backend.registerBackupWriter(writer, forgotten, ChangeOptions.DEFAULT);
        var control = BackupPeers.done(registered, System.nanoTime() + TIMEOUT.toNanos());
        return new TreeSet<>(control.backupWriters());
    }

    @Override
    public Cut cut() throws IOException {
        requireLeader();
        return ConsistentCut.of(offsets);
    }

    @Override
    public Upload.Result upload(BackupStore store, Upload upload) throws IOException {
        int self = backend.nodeId();
        int leader = ClusterOffsets.leader(backend, upload.partition()).orElse(self);
        if (leader != self && System.nanoTime() - node(leader).bypassedUntilNanos >= 0) {
            try {
                var result = limited(
                        node(leader),
                        () -> BackupPeers.await(
                                peers.call(leader, new BackupRequest.Store(store.copy(), upload), Upload.Result.class),
                                System.nanoTime() + TIMEOUT.toNanos()));
                if (result.problem() == null) {
                    return result;
                }
            } catch (IOException e) {
                // The partition's leader reports the reason itself.
                node(leader).bypassedUntilNanos = System.nanoTime() + BYPASS.toNanos();
            }
        }
        return uploadHere(store, upload);
    }

    @Override
    public Upload.Result uploadHere(BackupStore store, Upload upload) throws IOException {
        return limited(node(backend.nodeId()), () -> local.logs().upload(store, upload));
    }

    private Node node(int id) {
        return nodes.computeIfAbsent(id, _ -> new Node(newLimit.get()));
    }

    /** The size of an upload is known only afterwards, so the bandwidth limit delays the next upload. */
    private Upload.Result limited(Node node, BlockingCall<Upload.Result> upload) throws IOException {
        node.uploads.acquireUninterruptibly();
        try {
            node.limit.await(0);
            requireLeader();
            var result = upload.get();
            node.limit.await(result.object() == null ? 0 : result.object().bytes());
            return result;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while storing an object");
        } finally {
            node.uploads.release();
        }
    }

    @Override
    public Set<PartitionId> replacedSince(Cut cut) throws IOException {
        var image = offsets.metadata();
        return cut.extents().stream()
                .filter(extent -> image.topic(extent.topic())
                        .filter(topic -> topic.groups().get(extent.partition()) != extent.dataGroup())
                        .isPresent())
                .map(Cut.Extent::id)
                .collect(Collectors.toSet());
    }

    @Override
    public int recoveryEpoch() {
        return MetadataIndex.range(backend.metadata());
    }

    @Override
    public OptionalLong continuedAt(PartitionId partition, int leaderEpoch) throws IOException {
        return OptionalLong.of(
                BackupPeers.done(backend.endOfEpoch(partition, leaderEpoch - 1), System.nanoTime() + TIMEOUT.toNanos())
                        .offset());
    }
}
