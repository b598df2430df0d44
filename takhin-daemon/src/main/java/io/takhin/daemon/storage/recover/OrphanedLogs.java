package io.takhin.daemon.storage.recover;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds directories that belong to no partition. They remain if the daemon crashes while it creates or deletes a topic.
 */
public final class OrphanedLogs {

    private OrphanedLogs() {}

    /** Whether a log directory contains any logs. */
    public static boolean anyIn(Path directory) throws IOException {
        return Files.isDirectory(directory) && !directories(directory).isEmpty();
    }

    /** The directories of topics that have none of these ids. */
    public static List<Path> ofNone(Path directory, Collection<TopicId> known) throws IOException {
        var names = known.stream().map(TopicId::toString).collect(Collectors.toSet());
        return directories(directory).stream()
                .filter(topic -> !names.contains(name(topic)))
                .toList();
    }

    /** The directories of topics and partitions that are not among these topics. */
    public static List<Path> find(Path directory, Collection<TopicState> topics) throws IOException {
        var known = new HashMap<String, Set<String>>();
        for (var topic : topics) {
            var partitions = topic.partitions().map(partition -> topic.name() + "-" + partition.partition());
            known.put(topic.id().toString(), partitions.collect(Collectors.toSet()));
        }
        var strays = new ArrayList<Path>();
        for (var topic : directories(directory)) {
            var partitions = known.get(name(topic));
            if (partitions == null) {
                strays.add(topic);
            } else {
                directories(topic).stream()
                        .filter(partition -> !partitions.contains(name(partition)))
                        .forEach(strays::add);
            }
        }
        return strays;
    }

    /** Excludes hidden ones, such as the trash. */
    private static List<Path> directories(Path parent) throws IOException {
        try (var entries = Files.list(parent)) {
            return entries.filter(entry -> !name(entry).startsWith(".") && Files.isDirectory(entry))
                    .toList();
        }
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }
}
