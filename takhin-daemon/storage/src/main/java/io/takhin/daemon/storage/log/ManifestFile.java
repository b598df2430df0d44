package io.takhin.daemon.storage.log;

import io.takhin.common.config.Limit;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.file.Checksums;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.Transactions;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;
import org.pcollections.TreePVector;

/**
 * The file {@code manifest} in a log's directory. It is replaced as a whole. Big-endian:
 *
 * <pre>
 * u32 CRC-32C of the rest | i32 version, 2 | u128 topic id | i32 partition
 * owner: i32 cluster | i32 epoch | i32 history | i32 generation | i32 data group | u8 state
 * i64 start offset | i64 cleaned offset | u8 has gaps | expirations: i64 end offset | i64 hash
 * i32 count | leader epochs: i32 epoch | i64 first offset
 * i32 count | segments: see {@link Segment#write}
 * </pre>
 */
public record ManifestFile(PartitionId id, Path directory) {

    private static final int VERSION = 2;

    /** Enough for half a million segments. A larger file is something else, and must not fill the heap. */
    @Limit(
            of = "Manifest of a partition: 116 bytes for each segment, and 62 for each transaction that is open at"
                    + " the end of one",
            value = "the partition can't be flushed until it is trimmed")
    private static final int BYTES_MAX = 64 << 20;

    private static final int IDENTITY_BYTES = 24;

    public Path path() {
        return directory.resolve("manifest");
    }

    /** The file that holds the next manifest until it is synced. */
    Path temporary() {
        return directory.resolve("manifest.tmp");
    }

    /**
     * Reads the file; empty if it does not exist.
     *
     * @throws DamagedLogException if it is unreadable or not a manifest of this partition
     * @throws UnsupportedLevelException if it is intact and has a later version
     */
    public Optional<Manifest> read() throws IOException {
        return read(identity()::equals);
    }

    /** The partition of the manifest in a directory; empty if that is missing or damaged. */
    public static Optional<PartitionId> partitionIn(Path directory) throws IOException {
        var found = ByteBuffer.allocate(IDENTITY_BYTES);
        try {
            return new ManifestFile(new PartitionId(new TopicId(0, 0), 0), directory)
                    .read(identity -> found.put(identity).flip().getInt() == VERSION)
                    .map(_ -> new PartitionId(new TopicId(found.getLong(), found.getLong()), found.getInt()));
        } catch (DamagedLogException e) {
            return Optional.empty();
        }
    }

    private Optional<Manifest> read(Predicate<ByteBuffer> identifies) throws IOException {
        ByteBuffer in;
        try (var channel = FileChannel.open(path())) {
            long size = channel.size();
            in = BatchBuffers.allocate(size > BYTES_MAX ? 0 : (int) size);
            Utils.readFully(channel, in, 0);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw OfflineCause.isOfProcess(e)
                    ? e
                    : new DamagedLogException(path() + " " + SegmentException.problem(e), e);
        }
        if (in.flip().remaining() < Integer.BYTES + IDENTITY_BYTES || in.getInt() != Checksums.crc32c(in)) {
            throw new DamagedLogException(path() + " does not match its checksum");
        }
        if (in.getInt(in.position()) > VERSION) {
            throw UnsupportedLevelException.of(path(), "format " + in.getInt(in.position()));
        }
        if (!identifies.test(in.slice(in.position(), IDENTITY_BYTES))) {
            throw new DamagedLogException(path() + " belongs to another partition, or has another version");
        }
        return Optional.of(parse(in.position(in.position() + IDENTITY_BYTES)));
    }

    private ByteBuffer identity() {
        return ByteBuffer.allocate(IDENTITY_BYTES)
                .putInt(VERSION)
                .putLong(id.topicId().mostSignificantBits())
                .putLong(id.topicId().leastSignificantBits())
                .putInt(id.partition())
                .flip();
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals of the states are part of the format.
    private static Manifest parse(ByteBuffer in) {
        var owner = new LogOwner(
                in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt(), LogOwner.State.values()[in.get()]);
        long startOffset = in.getLong();
        long cleanedOffset = in.getLong();
        boolean hasGaps = in.get() != 0;
        var expirations = new Expirations(in.getLong(), in.getLong());
        var epochs = new ArrayList<LeaderEpochs.Entry>();
        for (int left = in.getInt(); left > 0; left--) {
            epochs.add(new LeaderEpochs.Entry(in.getInt(), in.getLong()));
        }
        var segments = TreePVector.<Segment>empty();
        for (int left = in.getInt(); left > 0; left--) {
            segments = segments.plus(Segment.read(
                    in,
                    segments.isEmpty() ? Transactions.NONE : segments.getLast().after()));
        }
        return new Manifest(
                owner,
                startOffset,
                segments,
                new LeaderEpochs(List.copyOf(epochs)),
                cleanedOffset,
                hasGaps,
                expirations);
    }

    /** The content of the file for a manifest. */
    @SuppressWarnings("EnumOrdinal") // The ordinals of the states are part of the format.
    public byte[] toBytes(Manifest manifest) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeInt(0);
        out.write(identity().array());
        var owner = manifest.owner();
        for (int number : List.of(owner.cluster(), owner.epoch(), owner.history(), owner.generation(), owner.group())) {
            out.writeInt(number);
        }
        out.writeByte(owner.state().ordinal());
        out.writeLong(manifest.startOffset());
        out.writeLong(manifest.cleanedOffset());
        out.writeBoolean(manifest.hasGaps());
        out.writeLong(manifest.expirations().endOffset());
        out.writeLong(manifest.expirations().hash());
        out.writeInt(manifest.epochs().entries().size());
        for (var entry : manifest.epochs().entries()) {
            out.writeInt(entry.epoch());
            out.writeLong(entry.startOffset());
        }
        out.writeInt(manifest.segments().size());
        for (var segment : manifest.segments()) {
            segment.write(out);
        }
        if (bytes.size() > BYTES_MAX) {
            throw new IOException(directory + " has too many segments: raise segment.bytes, and trim the topic");
        }
        var content = ByteBuffer.wrap(bytes.toByteArray()).position(Integer.BYTES);
        return content.putInt(0, Checksums.crc32c(content)).array();
    }
}
