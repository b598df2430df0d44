package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * An entry of each Raft group that a stopped node has never had, and that the other nodes have purged. So the node can
 * catch up only by installing their snapshots.
 *
 * @param indexes the entry's index by the directory of its Raft group
 */
record PurgedEntries(MixedCluster cluster, int stopped, Map<String, Long> indexes) {

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+).*");

    /** Each term begins a segment of the Raft log, and only whole segments are purged. */
    static PurgedEntries of(MixedCluster cluster, int stopped) {
        var others = MixedCluster.IDS.stream().filter(id -> id != stopped).toList();
        int one = others.getFirst();
        int other = others.getLast();
        List.of(one, other).forEach(id -> cluster.await(id, "leader transfer " + id));
        cluster.nodes()
                .await(
                        "only the logs of the metadata and the data groups",
                        () -> groups(cluster, other).size() == 1 + MixedCluster.DATA_GROUPS);
        var indexes = groups(cluster, other).stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        group -> segmentStarts(cluster, other, group).max().orElseThrow()));
        cluster.await(one, "leader transfer " + one);
        var purged = new PurgedEntries(cluster, stopped, indexes);
        for (int id : others) {
            cluster.nodes().await("node " + id + " has purged " + indexes, () -> {
                cluster.run(id, "snapshot create " + id);
                return purged.areMissingOn(id);
            });
        }
        indexes.forEach((group, index) -> assertTrue(
                segmentStarts(cluster, stopped, group).max().orElseThrow() < index,
                "the stopped node has the term of entry " + index + " of " + group));
        return purged;
    }

    /** Waits until the node, which runs again, has replaced each of its logs by a snapshot. */
    void awaitInstalls() {
        cluster.nodes()
                .await("node " + stopped + " has installed snapshots after " + indexes, () -> areMissingOn(stopped));
    }

    private boolean areMissingOn(int id) {
        return indexes.entrySet().stream()
                .allMatch(entry ->
                        segmentStarts(cluster, id, entry.getKey()).allMatch(start -> start > entry.getValue()));
    }

    private static List<String> groups(MixedCluster cluster, int id) {
        var directories = cluster.nodes().data(id).resolve("raft").toFile().listFiles();
        return Stream.of(Objects.requireNonNull(directories))
                .filter(directory -> new File(directory, "current").isDirectory())
                .map(File::getName)
                .toList();
    }

    private static LongStream segmentStarts(MixedCluster cluster, int id, String group) {
        var directory = cluster.nodes().data(id).resolve("raft", group, "current");
        return Stream.of(Objects.requireNonNull(directory.toFile().list(), directory::toString))
                .map(SEGMENT::matcher)
                .filter(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group(1)));
    }
}
