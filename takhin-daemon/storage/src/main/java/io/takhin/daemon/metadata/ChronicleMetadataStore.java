package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataEvent.ClusterFormatted;
import io.takhin.daemon.core.metadata.MetadataEvent.ConfigsReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.ControlReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.FeatureLevelRaised;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsAdded;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsHandedOver;
import io.takhin.daemon.core.metadata.MetadataEvent.ProducerIdsAllocated;
import io.takhin.daemon.core.metadata.MetadataEvent.SecurityReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicCreated;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicDeleted;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.metadata.MetadataStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata in a Chronicle Map file, so that a start after a clean shutdown replays no commands. Readers use
 * an immutable image on the heap.
 *
 * <p>Chronicle Map has no fsync, no transactions and no write order, and a kill may lose an entry that was being
 * overwritten. So the file is used only if a {@link CleanMark} confirms a clean shutdown and the checksum of the whole
 * file matches. Otherwise the store starts empty and is rebuilt from the commands. Only one thread may change the
 * store; reading the image is thread-safe.
 */
public final class ChronicleMetadataStore implements MetadataStore {

    private static final Logger LOG = LoggerFactory.getLogger(ChronicleMetadataStore.class);
    private static final String PREFIX = "metadata-";
    private static final String SUFFIX = ".cm3";

    private final Path directory;
    private MapFile map;

    /** Whether the map matches the image. False during a change and after one that failed. */
    private boolean consistent = true;

    private volatile MetadataImage image;
    private volatile long appliedIndex;
    /** The checksum of the snapshot that the image is equal to, 0 for none. */
    private long snapshot;

    private ChronicleMetadataStore(Path directory, MapFile map, long index, MetadataImage image, long snapshot) {
        this.snapshot = snapshot;
        this.directory = directory;
        this.map = map;
        this.image = image;
        this.appliedIndex = index;
    }

    /** Loads Chronicle Map's classes, so that the first {@link #open} is faster. */
    public static void prepare() {
        MapFile.prepare();
    }

    /**
     * Opens the store in a directory. Only this process may use the directory.
     *
     * @throws IOException if the directory isn't writable
     */
    public static ChronicleMetadataStore open(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        var mark = CleanMark.read(directory);
        CleanMark.delete(directory);
        // The map of a newer release may contain unknown data.
        if (mark.isPresent() && mark.get().featureLevel() <= FeatureLevel.NEWEST) {
            var reopened = reopen(directory, mark.get());
            if (reopened.isPresent()) {
                return reopened.get();
            }
        }
        DurableFiles.deleteAll(directory, PREFIX + "*" + SUFFIX);
        var map = MapFile.open(directory.resolve(PREFIX + 1 + SUFFIX), MapFile.CAPACITY_MIN);
        return new ChronicleMetadataStore(directory, map, 0, MetadataImage.EMPTY, 0);
    }

    private static Optional<ChronicleMetadataStore> reopen(Path directory, CleanMark mark) throws IOException {
        var path = directory.resolve(mark.file());
        if (!Files.isRegularFile(path)) {
            return Optional.empty();
        }
        if (MapFile.checksum(path) == mark.mapChecksum()) {
            var map = MapFile.open(path, mark.capacity());
            return Optional.of(new ChronicleMetadataStore(
                    directory, map, mark.index(), image(mark, map.topics()), mark.snapshot()));
        }
        LOG.atWarn()
                .addKeyValue("path", path)
                .log("The metadata map does not match its checksum; rebuilding it from the commands");
        return Optional.empty();
    }

    private static MetadataImage image(CleanMark mark, List<TopicState> topics) {
        var events = new ArrayList<MetadataEvent>();
        events.add(new FeatureLevelRaised(mark.featureLevel()));
        events.add(new ClusterFormatted(mark.clusterId(), mark.dataGroups()));
        events.add(new ProducerIdsAllocated(mark.nextProducerId(), 0));
        events.add(new ControlReplaced(mark.control()));
        events.add(new SecurityReplaced(mark.security()));
        topics.forEach(topic -> events.add(new TopicCreated(topic)));
        return MetadataImage.EMPTY.with(events);
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void apply(long index, List<MetadataEvent> events) {
        boolean before = consistent;
        consistent = false;
        snapshot = 0;
        if (map.isCut()) {
            rewrite(image);
        }
        var next = image;
        for (var event : events) {
            var previous = next;
            next = next.with(event);
            write(previous, next, event);
        }
        image = next;
        appliedIndex = index;
        consistent = before;
    }

    @Override
    public void reset(long index, MetadataImage newImage) {
        consistent = false;
        snapshot = 0;
        rewrite(newImage);
        image = newImage;
        appliedIndex = index;
        consistent = true;
    }

    @Override
    public void matchSnapshot(long index, long checksum) {
        appliedIndex = index;
        snapshot = checksum;
    }

    @Override
    public boolean matches(long index, long checksum) {
        return checksum != 0 && snapshot == checksum && appliedIndex == index;
    }

    @Override
    public void close() {
        consistent = consistent && matchesImage();
        try {
            map.close();
            var mark = new CleanMark(
                    appliedIndex,
                    image.clusterId(),
                    image.dataGroups(),
                    image.nextProducerId(),
                    image.control(),
                    image.security(),
                    String.valueOf(map.path().getFileName()),
                    map.capacity(),
                    MapFile.checksum(map.path()),
                    image.featureLevel(),
                    snapshot);
            if (consistent) {
                mark.write(directory);
            }
        } catch (IOException e) {
            // Without the mark the next start rebuilds the map, which is slower but loses nothing.
            LOG.atWarn()
                    .addKeyValue("path", map.path())
                    .setCause(e)
                    .log("Could not mark the metadata map as cleanly closed");
        }
    }

    /**
     * Whether the map has exactly the topics of the image. Without this check, the mark's checksum would also confirm
     * damage that occurred while the map was open.
     */
    private boolean matchesImage() {
        try {
            return map.hasExactly(image.topics());
        } catch (RuntimeException e) {
            LOG.atWarn()
                    .addKeyValue("path", map.path())
                    .addKeyValue("reason", e)
                    .log("The metadata map is damaged; the next start rebuilds it");
            return false;
        }
    }

    private void write(MetadataImage before, MetadataImage after, MetadataEvent event) {
        switch (event) {
            case TopicCreated(var topic) -> put(after, topic);
            case PartitionsAdded added -> put(after, after.topic(added.id()).orElseThrow());
            case PartitionsHandedOver(var id, var _, var _) ->
                put(after, after.topic(id).orElseThrow());
            case MetadataEvent.ReplicationFactorChanged(var id, var _) ->
                put(after, after.topic(id).orElseThrow());
            case ConfigsReplaced(var id, var configs) ->
                put(after, after.topic(id).orElseThrow());
            case MetadataEvent.TopicPromoted(var id) ->
                put(after, after.topic(id).orElseThrow());
            case TopicDeleted(var id) -> map.remove(before.topic(id).orElseThrow());
            case ClusterFormatted _,
                    FeatureLevelRaised _,
                    ProducerIdsAllocated _,
                    SecurityReplaced _,
                    ControlReplaced _ -> {
                // This state is stored in the image and the clean mark, not in the map.
            }
        }
    }

    private void put(MetadataImage after, TopicState topic) {
        if (map.hasRoom()) {
            map.put(topic);
        } else {
            rewrite(after);
        }
    }

    /** Writes an image to a new, larger file and uses that from now on. A map can't grow. */
    private void rewrite(MetadataImage from) {
        var old = map;
        try {
            var path = next(old.path());
            Files.deleteIfExists(path);
            var next = MapFile.open(path, MapFile.capacityFor(from.topics()));
            from.topics().forEach(next::put);
            map = next;
            old.discard();
        } catch (IOException e) {
            throw new UncheckedIOException("metadata map " + old.path() + " can't be replaced by a larger one", e);
        }
    }

    private Path next(Path path) {
        var name = String.valueOf(path.getFileName());
        long number = Long.parseLong(name.substring(PREFIX.length(), name.length() - SUFFIX.length()));
        return directory.resolve(PREFIX + (number + 1) + SUFFIX);
    }
}
