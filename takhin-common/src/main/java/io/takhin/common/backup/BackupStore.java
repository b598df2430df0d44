package io.takhin.common.backup;

import io.takhin.common.error.Causes;
import io.takhin.common.file.Checksums;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Stores and reads the objects of one {@link FullCopy}. Thread-safe. Every read verifies the object, and throws
 * {@link DamagedObjectException} if it is missing or not what was stored.
 *
 * @param secret the key of the copy; empty if it is not encrypted
 */
public record BackupStore(ObjectStore store, FullCopy copy, Optional<BackupSecret> secret) {

    /** Maximum size of a manifest's JSON, in bytes: enough for more than 10,000 partitions with long histories. */
    private static final int JSON_BYTES_MAX = 96 << 20;

    /** The content of an index. */
    private record Index(List<ObjectRef> objects) {}

    /**
     * The objects of a partition with those that its indexes list.
     *
     * @param objects the objects with records and the readable indexes, ordered by offset
     * @param damaged the indexes that could not be read
     */
    public record Expanded(List<ObjectRef> objects, List<Damage> damaged) {}

    /** The key of an object of a partition. */
    public String key(PartitionId partition, ObjectRef object) {
        return copy.records(partition) + object.name();
    }

    /**
     * Stores record batches, from position to limit, that cover the offsets from {@code base} to before {@code end}.
     */
    public ObjectRef putRecords(
            PartitionId partition, String writer, long sequence, long base, long end, int level, ByteBuffer batches)
            throws IOException {
        int bytes = batches.remaining();
        var object = new ObjectRef(writer, sequence, base, end, Checksums.crc32c(batches), bytes, false, level, bytes);
        put(key(partition, object), batches, secret);
        return object;
    }

    /** Stores an index of consecutive objects of one level. */
    public ObjectRef putIndex(PartitionId partition, String writer, long sequence, List<ObjectRef> objects)
            throws IOException {
        var content = compressed(RecordJson.toBytes(new Index(objects)));
        var index = new ObjectRef(
                writer,
                sequence,
                objects.getFirst().base(),
                objects.getLast().end(),
                Checksums.crc32c(content),
                content.remaining(),
                true,
                objects.getFirst().level() + 1,
                objects.stream().mapToLong(ObjectRef::recordBytes).sum());
        put(key(partition, index), content, secret);
        return index;
    }

    /** Reads the content of an object of a partition. */
    public ByteBuffer read(PartitionId partition, ObjectRef object) throws IOException {
        var key = key(partition, object);
        var content = get(key, secret);
        if (content.remaining() != object.bytes() || Checksums.crc32c(content) != object.checksum()) {
            throw new DamagedObjectException(key, "the object is not the one that the manifest names");
        }
        return content;
    }

    /** Reads the objects that an index lists. */
    List<ObjectRef> index(PartitionId partition, ObjectRef index) throws IOException {
        var key = key(partition, index);
        var json = inflated(key, read(partition, index));
        return parse(key, () -> BackupFormat.unversioned(copy, json, Index.class)).objects;
    }

    /** Reads the indexes of a partition and lists their objects, skipping those before the partition's first offset. */
    public Expanded expand(PartitionId partition, StoredPartition stored) throws IOException {
        var expanded = new Expanded(new ArrayList<>(), new ArrayList<>());
        expand(partition, stored.start(), stored.objects(), expanded);
        return expanded;
    }

    private void expand(PartitionId partition, long start, List<ObjectRef> objects, Expanded into) throws IOException {
        for (var object : objects) {
            if (object.end() > start) {
                try {
                    var listed = object.index() ? index(partition, object) : List.<ObjectRef>of();
                    into.objects.add(object);
                    expand(partition, start, listed, into);
                } catch (DamagedObjectException e) {
                    into.damaged.add(new Damage(partition, object, e));
                }
            }
        }
    }

    /**
     * Finds the objects of a partition that are missing or have another size, with one listing instead of reading them.
     * Listings may be outdated, so an object is read before it is reported.
     */
    public List<Damage> missing(PartitionId partition, Expanded expanded) throws IOException {
        var sizes = new HashMap<String, Long>();
        store.list(copy.records(partition), object -> sizes.put(object.key(), object.bytes()));
        var damaged = new ArrayList<>(expanded.damaged);
        for (var object : expanded.objects) {
            if (sizes.getOrDefault(key(partition, object), -1L) != (long) object.bytes() + Envelope.overhead(secret)) {
                verify(partition, object).ifPresent(damaged::add);
            }
        }
        return damaged;
    }

    /** Reads an object back; empty if it is intact. */
    public Optional<Damage> verify(PartitionId partition, ObjectRef object) throws IOException {
        try {
            read(partition, object);
            return Optional.empty();
        } catch (DamagedObjectException e) {
            return Optional.of(new Damage(partition, object, e));
        }
    }

    /** Stores a manifest, and returns the size of its object in bytes. */
    public int putManifest(ManifestKey key, Manifest manifest) throws IOException {
        var json = RecordJson.toBytes(manifest);
        if (json.length > JSON_BYTES_MAX) {
            throw new IOException("the manifest has " + json.length + " bytes, more than " + JSON_BYTES_MAX);
        }
        var content = compressed(json);
        put(key.key(), content, secret);
        return content.remaining() + Envelope.overhead(secret);
    }

    Manifest manifest(ManifestKey key) throws IOException {
        var json = inflated(key.key(), get(key.key(), secret));
        return parse(key.key(), () -> BackupFormat.manifest(copy, json));
    }

    /** Stores the marker of a writer. */
    public void putMarker(WriterMarker marker) throws IOException {
        put(copy.control() + marker.id(), ByteBuffer.wrap(RecordJson.toBytes(marker)), Optional.empty());
    }

    /** Reads the marker of a writer. It needs no key. */
    public WriterMarker marker(String writer) throws IOException {
        var key = copy.control() + writer;
        var content = get(key, Optional.empty());
        var json = new byte[content.remaining()];
        content.get(json);
        return parse(key, () -> BackupFormat.marker(copy, json));
    }

    void put(String key, ByteBuffer content, Optional<BackupSecret> encryption) throws IOException {
        try (var memory = Arena.ofConfined()) {
            store.put(key, Envelope.seal(key, content, encryption, memory));
        }
    }

    ByteBuffer get(String key, Optional<BackupSecret> encryption) throws IOException {
        try {
            return Envelope.open(key, store.get(key), encryption);
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException(key, "the object is missing");
        }
    }

    private static <R> R parse(String key, Supplier<R> parser) throws DamagedObjectException {
        try {
            return parser.get();
        } catch (JsonFormatException e) {
            throw new DamagedObjectException(key, "invalid JSON: " + e.getMessage());
        }
    }

    private static ByteBuffer compressed(byte[] json) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(json);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static byte[] inflated(String key, ByteBuffer content) throws DamagedObjectException {
        var bytes = new ByteArrayInputStream(
                content.array(), content.arrayOffset() + content.position(), content.remaining());
        try (var in = new GZIPInputStream(bytes)) {
            return in.readNBytes(JSON_BYTES_MAX);
        } catch (IOException e) {
            throw new DamagedObjectException(key, "invalid gzip data: " + Causes.text(e));
        }
    }
}
