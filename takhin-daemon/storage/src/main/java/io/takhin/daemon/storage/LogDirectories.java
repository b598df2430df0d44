package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.RecoveryNeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Searches the directory of a store, whichever logs are open, and remembers the records that belong to no topic.
 * Thread-safe.
 */
final class LogDirectories {

    private static final Pattern TOPIC = Pattern.compile("[\\w-]{22}");
    private static final Pattern LOG = Pattern.compile(".+-(\\d{1,9})");

    private static final int NAMED_MAX = 10;

    private final StoreParts store;

    /** The directories with records of no topic. They stay until an operator acknowledges them. */
    private final Set<Path> orphans = new ConcurrentSkipListSet<>();

    LogDirectories(StoreParts store) {
        this.store = store;
    }

    /** The directories of topics, without the trash and unrelated entries of the volume. */
    List<Path> topics() throws IOException {
        return list(store.options().directory()).stream()
                .filter(entry ->
                        !name(entry).startsWith(".") && !entry.endsWith("lost+found") && Files.isDirectory(entry))
                .toList();
    }

    /** The directories of all logs. Reports the records in directories that are not named like a topic. */
    Map<PartitionId, Path> logs() throws IOException {
        var found = new HashMap<PartitionId, Path>();
        for (var topic : topics()) {
            if (!TOPIC.matcher(name(topic)).matches()) {
                reportUnlessEmpty(topic);
                continue;
            }
            for (var log : list(topic)) {
                partitionOf(log).ifPresent(id -> found.put(id, log));
            }
        }
        return found;
    }

    /** Reports the directory of a topic or a log that belongs to no topic, and returns false if it has no records. */
    boolean reportUnlessEmpty(Path directory) throws IOException {
        if (!hasRecords(directory) && list(directory).stream().noneMatch(LogDirectories::hasRecords)) {
            return false;
        }
        orphans.add(directory);
        return true;
    }

    private static Optional<PartitionId> partitionOf(Path log) {
        var topic = name(Objects.requireNonNull(log.getParent()));
        var number = LOG.matcher(name(log));
        return TOPIC.matcher(topic).matches() && number.matches()
                ? Optional.of(new PartitionId(TopicId.parse(topic), Integer.parseInt(number.group(1))))
                : Optional.empty();
    }

    /**
     * Ends the report of a log that a data group has claimed again. A log without a manifest can't show that its
     * records are not those of the claim, so it moves to the trash first.
     */
    void claimed(TopicState topic, PartitionId id) throws IOException {
        if (!orphans.isEmpty()) {
            var files = store.files(topic, id);
            if (orphans.contains(files.directory())
                    && Files.notExists(files.manifest().path())) {
                moveToTrash(files.directory());
            }
            orphans.remove(files.directory());
        }
    }

    Optional<String> describeOrphans() {
        orphans.removeIf(Files::notExists);
        var all = Stream.concat(orphans.stream(), orphansInTrash().stream())
                .map(Path::toString)
                .toList();
        var named = String.join(", ", all.subList(0, Math.min(all.size(), NAMED_MAX)))
                + (all.size() > NAMED_MAX ? " and " + (all.size() - NAMED_MAX) + " more directories" : "");
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(named + (all.size() == 1 ? " has" : " have") + " records that belong to no topic");
    }

    private List<Path> orphansInTrash() {
        return store.trash().orphans().filter(Files::exists).sorted().toList();
    }

    void moveOrphansToTrash() throws IOException {
        for (var directory : List.copyOf(orphans)) {
            moveToTrash(directory);
            orphans.remove(directory);
        }
    }

    private void moveToTrash(Path orphan) throws IOException {
        var id = partitionOf(orphan);
        if (id.isPresent()) {
            store.fates()
                    .delete(
                            store.files(id.get(), orphan),
                            new LogFate(LogFate.Finding.LEFTOVER, LogOwner.NONE, RecoveryNeed.ORPHANED),
                            0);
        } else if (Files.exists(orphan)) {
            store.trash().keepOrphan(orphan);
        }
    }

    int acknowledgeOrphans() throws IOException {
        moveOrphansToTrash();
        var all = orphansInTrash();
        for (var entry : all) {
            store.trash().beginDay(entry, "they belong to no topic");
        }
        return all.size();
    }

    Map<PartitionId, List<Path>> withRecords(Map<PartitionId, TopicState> partitions) {
        var copies = store.trash().copies();
        var found = new HashMap<PartitionId, List<Path>>();
        partitions.forEach((id, topic) -> found.put(
                id,
                Stream.concat(
                                Stream.of(store.files(topic, id).directory()),
                                copies.getOrDefault(id, List.of()).stream())
                        .filter(LogDirectories::hasRecords)
                        .toList()));
        return found;
    }

    private static boolean hasRecords(Path log) {
        try {
            for (var file : list(log)) {
                if (name(file).endsWith(".log") && Files.size(file) > 0) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            // What can't be read may have records.
            return !(e instanceof NoSuchFileException);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    private static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }
}
