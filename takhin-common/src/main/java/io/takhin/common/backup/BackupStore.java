package io.takhin.common.backup;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Reads the backup of a cluster from a store. Thread-safe. Damaged objects are named by their keys. */
public final class BackupStore {

    /** A node that has stored nothing for this much longer than others has left, or does not work. */
    private static final long BEHIND_MS = 10 * 60_000L;

    private final ObjectStore store;
    private final String clusterId;
    private final Optional<BackupSecret> secret;

    /** The backup of a cluster. */
    public BackupStore(ObjectStore store, String clusterId, Optional<BackupSecret> secret) {
        this.store = store;
        this.clusterId = clusterId;
        this.secret = secret;
    }

    /**
     * The backup of a cluster, or of the only one in the store.
     *
     * @throws TakhinException with NOT_FOUND if there is no backup, or none of this cluster; with USAGE if there are
     *     several and none is named
     */
    public static BackupStore of(ObjectStore store, Optional<String> clusterId, Optional<BackupSecret> secret)
            throws IOException {
        var found = store.directories("");
        if (found.isEmpty()) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "there is no backup at this URL");
        }
        if (clusterId.isPresent() && !found.contains(clusterId.get())) {
            throw TakhinException.of(
                    ErrorCode.NOT_FOUND,
                    "there is no backup of cluster " + clusterId.get() + ", but of " + String.join(", ", found));
        }
        if (clusterId.isEmpty() && found.size() > 1) {
            throw TakhinException.of(
                            ErrorCode.USAGE, "there are backups of several clusters: " + String.join(", ", found))
                    .withHint("name one with --cluster");
        }
        return new BackupStore(store, clusterId.orElseGet(found::getFirst), secret);
    }

    /** The cluster. */
    public String clusterId() {
        return clusterId;
    }

    /** The times from which on there is metadata, in ms since the epoch, the oldest first. */
    public List<Long> metadataTimes() throws IOException {
        var prefix = BackupKeys.metadata(clusterId);
        var times = new ArrayList<Long>();
        store.list(prefix, object -> {
            var name = object.key().substring(prefix.length());
            if (name.matches("\\d{13}")) {
                times.add(Long.parseLong(name));
            }
        });
        return times;
    }

    /**
     * The metadata at a time.
     *
     * @throws TakhinException with NOT_FOUND if the backup began later
     */
    public BackupMetadata metadata(long timeMs) throws IOException {
        var times = metadataTimes();
        long newest = times.stream()
                .filter(time -> time <= timeMs)
                .reduce((_, later) -> later)
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.NOT_FOUND,
                        times.isEmpty()
                                ? "the backup of cluster " + clusterId + " has no metadata"
                                : "the backup begins at " + Instant.ofEpochMilli(times.getFirst())));
        return read(BackupKeys.metadata(clusterId, newest), BackupMetadata.class, BackupMetadata.VERSION);
    }

    /** Until when each node has stored its partitions, in ms since the epoch, by its id. */
    public SortedMap<Integer, Long> progress() throws IOException {
        var prefix = BackupKeys.nodes(clusterId);
        var keys = new ArrayList<String>();
        store.list(prefix, object -> keys.add(object.key()));
        var progress = new TreeMap<Integer, Long>();
        for (var key : keys) {
            if (key.substring(prefix.length()).matches("\\d{1,9}")) {
                progress.put(
                        Integer.parseInt(key.substring(prefix.length())),
                        read(key, BackupProgress.class, BackupProgress.VERSION).untilMs());
            }
        }
        return progress;
    }

    /**
     * The newest time at which everything is stored, in ms since the epoch; empty before the first copy is complete.
     * Ignores nodes that are ten minutes behind others, whose partitions have other leaders.
     */
    public static Optional<Long> newest(Map<Integer, Long> progress) {
        long best = progress.values().stream().mapToLong(Long::longValue).max().orElse(0);
        return progress.values().stream()
                .filter(untilMs -> untilMs >= best - BEHIND_MS)
                .min(Long::compare);
    }

    /** What all versions of an object in JSON have. */
    private record Versioned(int version) {}

    private <R extends Record> R read(String key, Class<R> type, int version) throws IOException {
        var object = store.get(key);
        return named(key, () -> {
            var json = Sealed.read(key, ByteBuffer.wrap(object), secret);
            var bytes = new byte[json.remaining()];
            json.get(bytes);
            try {
                int found = RecordJson.read(bytes, Versioned.class, RecordJson.Unknown.IGNORE).version;
                if (found > version) {
                    throw TakhinException.of(
                                    ErrorCode.BAD_DATA, "unsupported version " + found + " of the backup format")
                            .withHint("use the release of takhin that stored it, or a newer one");
                }
                return RecordJson.read(bytes, type, RecordJson.Unknown.IGNORE);
            } catch (JsonFormatException e) {
                throw TakhinException.of(ErrorCode.BAD_DATA, "damaged object in the backup: " + e.getMessage(), e);
            }
        });
    }

    /**
     * Reads and verifies an object with records.
     *
     * @throws TakhinException with BAD_DATA if it is damaged; the message has its key
     * @throws java.nio.file.NoSuchFileException if it was deleted, e.g. because it was joined with others
     */
    List<RecordObject.Part> records(PartitionId partition, StoredObject object) throws IOException {
        var bytes = store.get(object.key());
        return named(object.key(), () -> RecordObject.read(partition, bytes, secret));
    }

    /** The objects of a partition. */
    public PartitionObjects partition(PartitionId partition) throws IOException {
        var prefix = BackupKeys.records(clusterId, partition);
        var objects = new ArrayList<StoredObject>();
        store.list(prefix, objects::add);
        return PartitionObjects.of(prefix, objects);
    }

    /** The topics with records, also deleted ones. */
    public List<TopicId> topics() throws IOException {
        var topics = new ArrayList<TopicId>();
        for (var name : store.directories(BackupKeys.records(clusterId))) {
            try {
                topics.add(TopicId.parse(name));
            } catch (IllegalArgumentException e) {
                // Not written by takhin.
            }
        }
        return topics;
    }

    /**
     * Passes the objects of all partitions to {@code each}, one partition after the other.
     *
     * @param topic only this one; all if empty
     */
    public void partitions(Optional<TopicId> topic, BiConsumer<PartitionId, PartitionObjects> each) throws IOException {
        var records = BackupKeys.records(clusterId);
        var group = new ArrayList<StoredObject>();
        store.list(topic.map(id -> records + id + "/").orElse(records), object -> {
            if (!group.isEmpty() && !prefix(records, object).equals(prefix(records, group.getFirst()))) {
                pass(records, group, each);
                group.clear();
            }
            group.add(object);
        });
        if (!group.isEmpty()) {
            pass(records, group, each);
        }
    }

    private static void pass(
            String records, List<StoredObject> objects, BiConsumer<PartitionId, PartitionObjects> each) {
        var prefix = prefix(records, objects.getFirst());
        PartitionId partition;
        try {
            var names = prefix.substring(records.length()).split("/", -1);
            partition = new PartitionId(TopicId.parse(names[0]), Integer.parseInt(names[1]));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // Not written by takhin.
            return;
        }
        each.accept(partition, PartitionObjects.of(prefix, objects));
    }

    /** The key up to the partition. */
    private static String prefix(String records, StoredObject object) {
        int topic = object.key().indexOf('/', records.length());
        return object.key().substring(0, object.key().indexOf('/', topic + 1) + 1);
    }

    private static <T> T named(String key, Supplier<T> read) {
        try {
            return read.get();
        } catch (TakhinException e) {
            var error = e.error();
            throw new TakhinException(
                    new AdminError(
                            error.code(),
                            error.message() + " (" + key + ")",
                            error.retryable(),
                            error.applied(),
                            error.hint()),
                    e);
        }
    }
}
