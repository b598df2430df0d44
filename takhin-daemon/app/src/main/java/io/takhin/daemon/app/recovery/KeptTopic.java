package io.takhin.daemon.app.recovery;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.SavedBatches;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.app.directory.DirectoryFormat;
import io.takhin.daemon.app.directory.KeptFiles;
import io.takhin.daemon.app.logging.DaemonLog;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.recover.OfflineReplay;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of a topic in files that the cluster does not use: the data directory of a stopped node, or a part of its
 * logs or its trash. Changes nothing there; not thread-safe.
 */
public final class KeptTopic {

    private static final int READ_BYTES = 1 << 20;
    private static final int TOPICS_SHOWN = 20;

    private final Path directory;
    private final String wanted;
    private final List<KeptCopy> copies;
    private final Set<KeptCopy> replayed = new LinkedHashSet<>();
    private final OfflineReplay replay;
    private final TopicId id;

    /**
     * Finds a topic by its name or id.
     *
     * @param scratch an empty directory for the records in Raft logs, which the caller deletes
     * @throws TakhinException with NOT_FOUND if there is none, with CONFLICT if there are several
     */
    public KeptTopic(Path directory, String wanted, Path scratch) throws IOException {
        DaemonLog.hold();
        if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
            throw TakhinException.of(ErrorCode.USAGE, directory + " is not a directory");
        }
        this.directory = directory;
        this.wanted = wanted;
        DirectoryFormat.refuseOther(directory);
        boolean hasRaft = Files.exists(NodeVolumes.raft(directory), LinkOption.NOFOLLOW_LINKS)
                || Files.exists(directory.resolve(NodeIdentity.FILE));
        var all = KeptCopy.in(
                hasRaft || Files.exists(NodeVolumes.logs(directory)) ? NodeVolumes.logs(directory) : directory);
        this.copies = all.stream().filter(copy -> copy.isOf(wanted)).toList();
        this.replay = hasRaft
                ? OfflineReplay.of(directory, (image, append) -> spool(image, append, scratch))
                : OfflineReplay.NONE;
        var ids = Stream.concat(copies.stream(), replayed.stream())
                .map(KeptCopy::id)
                .distinct()
                .toList();
        if (ids.isEmpty()) {
            throw notFound(all);
        }
        if (ids.size() > 1) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            directory + " has several topics named " + wanted + ": " + String.join(", ", ids))
                    .withHint("name one by its id");
        }
        this.id = ids.getFirst().isEmpty() ? new TopicId(0, 0) : TopicId.parse(ids.getFirst());
    }

    private void spool(DataGroupImage image, LogEffect.Append append, Path scratch) {
        var topic = image.topic(append.partition().topicId()).orElseThrow().topic();
        int number = append.partition().partition();
        var copy = new KeptCopy(
                topic.name(), topic.id().toString(), number, scratch.resolve(image.group() + "-" + number));
        if (!copy.isOf(wanted)) {
            return;
        }
        try {
            if (replayed.add(copy)) {
                Files.createDirectories(copy.directory());
            }
            try (var file = FileChannel.open(
                    new SegmentName(0, 0).log(copy.directory()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND)) {
                DurableFiles.writeFully(file, append.stamped().duplicate());
            }
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write to " + scratch + ": " + FileErrors.reason(e), e)
                    .withHint("name another directory in TMPDIR");
        }
    }

    private Stream<TopicState> placed() {
        return replay.groups().stream()
                .flatMap(group -> group.topics().stream())
                .map(DataGroupImage.Placed::topic);
    }

    private TakhinException notFound(List<KeptCopy> all) throws IOException {
        var names = Stream.concat(all.stream().map(KeptCopy::topic), placed().map(TopicState::name))
                .filter(name -> !TopicNames.isInternal(name) && !name.equals(wanted))
                .distinct()
                .sorted()
                .limit(TOPICS_SHOWN)
                .collect(Collectors.joining(", "));
        var others = elsewhere();
        return TakhinException.of(
                        ErrorCode.NOT_FOUND,
                        "found no records of topic " + wanted + " in " + directory
                                + (names.isEmpty() ? "" : "; its topics include " + names)
                                + (replay.problems().isEmpty()
                                        ? ""
                                        : "; " + replay.problems().getFirst()))
                .withHint(
                        others.isEmpty()
                                ? "name a data directory, its before-reset-N, its logs/.trash, or a directory in that;"
                                      + " copy a file stray-TOPIC-PARTITION_OFFSET.log.N to TOPIC-PARTITION/OFFSET.log"
                                      + " first, and likewise rename a partition's directory to TOPIC-PARTITION"
                                : "try " + others.stream().map(Path::toString).collect(Collectors.joining(" or ")));
    }

    /**
     * The subdirectories that may have other copies of the topic. They are not read, since their histories may differ.
     */
    public List<Path> elsewhere() throws IOException {
        var found = new ArrayList<>(KeptFiles.in(directory));
        for (var logs : List.of(directory, NodeVolumes.logs(directory))) {
            var trash = logs.resolve(".trash");
            if (KeptCopy.in(trash).stream().anyMatch(copy -> copy.isOf(wanted))) {
                found.add(trash);
            }
        }
        return found;
    }

    /** Whether some records are read from Raft logs, whose last entries may not have been committed. */
    public boolean hasReplayed() {
        return !replayed.isEmpty();
    }

    /** The topic. Without Raft logs it has no configs, and its last partition is the last one that has a copy. */
    public TopicDefinition definition() {
        var counts = IntStream.concat(
                copies.stream().mapToInt(copy -> copy.partition() + 1),
                placed().filter(topic -> topic.id().equals(id)).mapToInt(TopicState::partitionCount));
        int partitions = Math.max(
                counts.max().orElse(0),
                replayed.stream().mapToInt(copy -> copy.partition() + 1).max().orElse(0));
        var configs = placed().filter(topic -> topic.id().equals(id))
                .findFirst()
                .<Map<String, String>>map(TopicState::configs)
                .orElse(Map.of());
        return new TopicDefinition(wanted, id.toString(), partitions, 0, 0, configs, null, null);
    }

    /** The partitions of which the directory has neither a log nor a replica, so that their records are elsewhere. */
    public List<Integer> absentPartitions() {
        var copied = copies.stream().map(KeptCopy::partition).collect(Collectors.toSet());
        return IntStream.range(0, definition().partitions())
                .filter(number -> !copied.contains(number)
                        && DataGroupImage.newest(replay.groups(), new PartitionId(id, number))
                                .isEmpty())
                .boxed()
                .toList();
    }

    /** Begins a pass over all records. {@link Reader#problems} are found only if {@code verifies} is true. */
    public Reader read(boolean verifies) {
        return new Reader(verifies);
    }

    /** One pass over the records, partition after partition. */
    public final class Reader implements SavedBatches {

        private final boolean verifies;
        private final int count = definition().partitions();
        private final Map<Integer, List<Path>> copiesOf = byPartition(copies);
        private final Map<Integer, List<Path>> replayedOf = byPartition(replayed);
        private final List<OffsetRange> offsets = new ArrayList<>();
        private final List<String> problems = new ArrayList<>(replay.problems());
        private @Nullable KeptPartition current;

        private Reader(boolean verifies) {
            this.verifies = verifies;
        }

        private static Map<Integer, List<Path>> byPartition(Collection<KeptCopy> all) {
            return all.stream()
                    .collect(Collectors.groupingBy(
                            KeptCopy::partition, Collectors.mapping(KeptCopy::directory, Collectors.toList())));
        }

        @Override
        public Optional<BackupInput.Batches> next() throws IOException {
            while (offsets.size() < count) {
                var partition = new PartitionId(id, offsets.size());
                var log = current == null ? open(partition) : current;
                current = log;
                var batches = new ArrayList<ByteBuffer>();
                int bytes = 0;
                for (var batch = log.next();
                        batch.isPresent();
                        batch = bytes < READ_BYTES ? log.next() : Optional.empty()) {
                    batches.add(batch.get());
                    bytes += batch.get().remaining();
                }
                if (bytes > 0) {
                    var joined = ByteBuffer.allocate(bytes);
                    batches.forEach(joined::put);
                    return Optional.of(new BackupInput.Batches(
                            wanted, partition, log.offsets().startOffset(), joined.flip()));
                }
                problems.addAll(verifies ? log.problems() : List.of());
                offsets.add(log.offsets());
                close();
            }
            return Optional.empty();
        }

        private KeptPartition open(PartitionId partition) throws IOException {
            int number = partition.partition();
            return new KeptPartition(new KeptPartition.Sources(
                    wanted + "-" + number,
                    copiesOf.getOrDefault(number, List.of()),
                    replayedOf.getOrDefault(number, List.of()),
                    DataGroupImage.newest(replay.groups(), partition).map(image -> image.partition(partition))));
        }

        /** The offsets of the partitions that were read, by number. */
        public List<OffsetRange> offsets() {
            return List.copyOf(offsets);
        }

        /** What is damaged or missing in the partitions that were read. */
        public List<String> problems() {
            return List.copyOf(problems);
        }

        @Override
        public void close() throws IOException {
            try (var _ = current) {
                current = null;
            }
        }
    }
}
