package io.takhin.cli.backup;

import io.takhin.cli.command.Globals;
import io.takhin.common.Pause;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.ConsumeStream;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.ClusterSource;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster that {@code backup create} reads through the admin RPC. Thread-safe. */
final class RemoteCluster implements ClusterSource {

    /** Two large partitions at a time hide most of the latency, and their objects fit into the heap of a command. */
    private static final int LARGE_UPLOADS_MAX = 2;

    private static final int SMALL_BYTES_MAX = 1 << 20;
    private static final Duration RETRY = Duration.ofMillis(50);

    private final Semaphore largeUploads = new Semaphore(LARGE_UPLOADS_MAX);
    private final AdminClient client;

    /** Deadline for all requests together, by {@link System#nanoTime}. */
    private final Optional<Long> deadline;

    private final LongConsumer stored;
    private volatile Map<TopicId, TopicDefinition> topics = Map.of();
    private volatile Set<PartitionId> large = Set.of();
    private volatile long sizeBytes;

    /**
     * Reads a cluster.
     *
     * @param timeout for all requests together; without it each has the default timeout of a command
     * @param stored called with the size of each object, on any thread
     */
    RemoteCluster(AdminClient client, Optional<Duration> timeout, LongConsumer stored) {
        this.client = client;
        this.deadline = timeout.map(duration -> System.nanoTime() + duration.toNanos());
        this.stored = stored;
    }

    private Duration left() {
        return deadline.map(end -> Duration.ofNanos(Math.max(1, end - System.nanoTime())))
                .orElse(Globals.TIMEOUT_DEFAULT);
    }

    /** The size of all logs at the last cut, in bytes. */
    long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public Cut cut() {
        var cut = client.call(AdminMethods.BACKUP_CUT, new Cut.Request(), left());
        topics = topicsOf(cut);
        sizeBytes = cut.extents().stream().mapToLong(Cut.Extent::sizeBytes).sum();
        large = cut.extents().stream()
                .filter(extent -> extent.sizeBytes() > SMALL_BYTES_MAX)
                .map(Cut.Extent::id)
                .collect(Collectors.toSet());
        return cut;
    }

    @Override
    public Upload.Result upload(BackupStore store, Upload upload) throws IOException {
        if (!large.contains(upload.partition())) {
            return copy(store, upload);
        }
        // This wait is bounded, because the uploads that hold the permits have deadlines.
        largeUploads.acquireUninterruptibly();
        try {
            return copy(store, upload);
        } finally {
            largeUploads.release();
        }
    }

    private Upload.Result copy(BackupStore store, Upload upload) throws IOException {
        var topic = Objects.requireNonNull(topics.get(upload.partition().topicId()), "in the cut");
        int number = upload.partition().partition();
        var recoveries = topic.recoveriesOf(number);
        // Starts one offset earlier, to get the checksum of the preceding batch. The stream fails if the topic or its
        // log was replaced.
        var range = new ConsumeMessage.Range(
                topic.name(),
                number,
                Math.max(0, upload.from() - 1),
                upload.to(),
                recoveries.isEmpty() ? 0 : recoveries.getLast(),
                topic.id());
        var request =
                new ConsumeRequest(List.of(topic.name()), List.of(), OffsetSpec.START, OffsetSpec.END, false, false);
        var object = ByteBuffer.allocate(0);
        @Nullable Integer previous = null;
        @Nullable Expirations expirations = null;
        boolean full = false;
        try (var stream = open(request.at(List.of(range)).forBackup())) {
            for (var read = stream.next(left()); read.isPresent(); read = stream.next(left())) {
                expirations = expirations == null ? stream.expirations() : expirations;
                full = !expirations.equals(stream.expirations());
                var batches = read.get().batches();
                for (int at = batches.position(); at < batches.limit() && !full; ) {
                    int size = (int) BatchFormat.sizeAt(batches, at);
                    if (BatchFormat.endOffsetAt(batches, at) <= upload.from()) {
                        previous = upload.checksumIfPrevious(batches, at);
                    } else if (object.position() > 0 && object.position() + size > Upload.OBJECT_BYTES) {
                        full = true;
                    } else if (batches.getLong(at) < upload.to()) {
                        object = withRoom(object, size).put(batches.slice(at, size));
                    }
                    at += size;
                }
                if (full) {
                    break;
                }
            }
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.NOT_FOUND && e.error().code() != ErrorCode.CONFLICT) {
                throw e;
            }
            return Upload.Result.unreadable(e.error().message());
        }
        var result = upload.store(
                store, object.flip(), !full, previous, Objects.requireNonNullElse(expirations, Expirations.NONE));
        stored.accept(object.limit());
        return result;
    }

    /** Waits for a free stream, because the node may allow fewer than this command has threads. */
    private ConsumeStream open(ConsumeRequest request) throws IOException {
        long endNanos = System.nanoTime() + left().toNanos();
        while (true) {
            try {
                return client.consume(request, left());
            } catch (TakhinException e) {
                if (e.error().code() != ErrorCode.OVERLOADED || System.nanoTime() - endNanos >= 0) {
                    throw e;
                }
            }
            try {
                Pause.of(RETRY);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for a stream");
            }
        }
    }

    private static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
        if (buffer.remaining() >= bytes) {
            return buffer;
        }
        int capacity = Math.max(buffer.position() + bytes, Math.min(8 * buffer.capacity(), Upload.OBJECT_BYTES));
        return ByteBuffer.allocate(capacity).put(buffer.flip());
    }

    /**
     * Returns the partitions that were recovered since the cut. Only a recovery reuses offsets for other records;
     * records that were read stay valid after a move or a deletion.
     */
    @Override
    public Set<PartitionId> replacedSince(Cut cut) {
        var now = topicsOf(client.call(AdminMethods.BACKUP_CUT, new Cut.Request(), left()));
        return cut.metadata().topics().stream()
                .flatMap(topic -> RestorePoint.partitionsOf(topic)
                        .filter(id -> !now.getOrDefault(id.topicId(), topic)
                                .recoveriesOf(id.partition())
                                .equals(topic.recoveriesOf(id.partition()))))
                .collect(Collectors.toSet());
    }

    private static Map<TopicId, TopicDefinition> topicsOf(Cut cut) {
        return cut.metadata().topics().stream()
                .collect(Collectors.toMap(topic -> TopicId.parse(topic.id()), topic -> topic));
    }
}
