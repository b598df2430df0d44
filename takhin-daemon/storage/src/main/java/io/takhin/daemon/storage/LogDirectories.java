package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The operations of {@link DiskLogStore} that search its directory, whichever logs are open. */
record LogDirectories(StoreParts store) {

    /** The directories of topics, without the trash and unrelated entries of the volume. */
    List<Path> topics() throws IOException {
        return list(store.options().directory()).stream()
                .filter(entry ->
                        !name(entry).startsWith(".") && !entry.endsWith("lost+found") && Files.isDirectory(entry))
                .toList();
    }

    void removeStrays(Collection<TopicId> known) throws IOException {
        var names = known.stream().map(TopicId::toString).collect(Collectors.toSet());
        for (var topic : topics()) {
            if (!names.contains(name(topic))) {
                store.trash()
                        .keep(
                                topic,
                                "no data group on this node has their topic; to keep them, move them out of the data"
                                        + " directory");
            }
        }
    }

    Set<PartitionId> stored(TopicState topic) throws IOException {
        var log = Pattern.compile(Pattern.quote(topic.name()) + "-(\\d{1,9})");
        return list(store.directory(topic)).stream()
                .map(entry -> log.matcher(name(entry)))
                .filter(Matcher::matches)
                .map(name -> new PartitionId(topic.id(), Integer.parseInt(name.group(1))))
                .collect(Collectors.toSet());
    }

    Map<PartitionId, List<Path>> withRecords(Map<PartitionId, TopicState> partitions) {
        var copies = store.trash().copies();
        var strays = new HashMap<TopicId, List<Path>>();
        var found = new HashMap<PartitionId, List<Path>>();
        partitions.forEach((id, topic) -> {
            var log = store.files(topic, id).directory();
            var paths = new ArrayList<>(List.of(log));
            paths.addAll(copies.getOrDefault(id, List.of()));
            strays.computeIfAbsent(topic.id(), store.trash()::keptOf)
                    .forEach(stray -> paths.add(stray.resolve(name(log))));
            found.put(id, paths.stream().filter(LogDirectories::hasRecords).toList());
        });
        return found;
    }

    private static boolean hasRecords(Path log) {
        var segments = log.toFile().listFiles(file -> file.getName().endsWith(".log") && file.length() > 0);
        return segments != null && segments.length > 0;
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
