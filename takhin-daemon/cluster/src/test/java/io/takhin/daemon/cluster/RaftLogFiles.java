package io.takhin.daemon.cluster;

import io.takhin.daemon.cluster.node.RaftGroupIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The files of the first data group's Raft log. */
final class RaftLogFiles {

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+).*");

    private RaftLogFiles() {}

    private static Path directory(Path node) {
        var group = new RaftGroupIds(RaftFixture.CLUSTER_ID, 1).data().getFirst();
        return node.resolve("raft").resolve(group.toString()).resolve("current");
    }

    /** Whether its first file still exists, open or closed. */
    static boolean startsAtTheBeginning(Path node) {
        try (Stream<Path> files = Files.list(directory(node))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(name -> name.startsWith("log_0-") || name.equals("log_inprogress_0"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the data groups' logs on these nodes no longer have the files that are the newest now. */
    static void awaitPurge(List<Path> nodes) {
        for (int group = 0; group < NodeProcess.DATA_GROUPS; group++) {
            int number = group;
            long missed = nodes.stream()
                    .mapToLong(node -> newestFileStart(node, number))
                    .max()
                    .orElseThrow();
            RaftFixture.await(
                    "the Raft logs of group " + group + " are purged after entry " + missed,
                    Duration.ofMinutes(2),
                    () -> nodes.stream().allMatch(node -> start(node, number) > missed));
        }
    }

    /** The first entry in a data group's log. */
    static long start(Path node, int group) {
        return starts(node, group).min().orElseThrow();
    }

    /** The first entry in the newest file of a data group's log. */
    static long newestFileStart(Path node, int group) {
        return starts(node, group).max().orElseThrow();
    }

    private static LongStream starts(Path node, int group) {
        var id = new RaftGroupIds(RaftFixture.CLUSTER_ID, NodeProcess.DATA_GROUPS)
                .data()
                .get(group);
        var directory = node.resolve("raft").resolve(id.toString()).resolve("current");
        return Stream.of(Objects.requireNonNull(directory.toFile().list()))
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .mapToLong(found -> Long.parseLong(found.group(1)));
    }

    /** Its size. */
    static long bytes(Path node) {
        try (Stream<Path> files = Files.list(directory(node))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
