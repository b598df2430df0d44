package io.takhin.daemon.cluster.node;

import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data groups that have a replica on this node, stored in {@code groups.json}. Without the file, they are the data
 * groups that the node began with. Thread-safe.
 */
public final class HostedDataGroups {

    /** The name of the file. */
    public static final String FILE = "groups.json";

    /** The number of former replicas that are listed. Data groups are numbered in the order of their creation. */
    private static final int LEFT_MAX = 32;

    private final Path directory;
    private Content content;

    /**
     * The content of the file.
     *
     * @param open the numbers of the data groups with a replica here
     * @param left those that had one earlier: their new replicas must not vote before they have caught up
     * @param forgottenBelow all data groups with a lower number count as left, although {@code left} may omit them
     * @param opening the group whose log is being created, if any
     */
    record Content(
            List<Integer> open,
            List<Integer> left,
            int forgottenBelow,
            @Nullable Integer opening) {
        Content {
            open = List.copyOf(open);
            left = List.copyOf(left);
        }
    }

    private HostedDataGroups(Path directory, Content content) {
        this.directory = directory;
        this.content = content;
    }

    /** Reads the file in a data directory of a cluster that began with this number of data groups. */
    public static HostedDataGroups in(Path directory, int dataGroups) throws IOException {
        return new HostedDataGroups(
                directory,
                file(directory)
                        .read()
                        .orElseGet(() -> new Content(
                                IntStream.range(0, dataGroups).boxed().toList(), List.of(), 0, null)));
    }

    /** Whether a node has other data groups than those that its cluster began with. */
    public static boolean hasChanged(Path directory) {
        return file(directory).exists();
    }

    /** The numbers of the data groups. */
    public synchronized List<Integer> open() {
        return content.open;
    }

    /** Whether this node is known to have never had a replica of a data group. */
    public synchronized boolean isFirst(int group) {
        return group >= content.forgottenBelow && !content.open.contains(group) && !content.left.contains(group);
    }

    /**
     * The data groups that have no replica on this node but may have left files, because the node may have stopped
     * while it created or deleted the replica.
     */
    public synchronized List<Integer> remnants() {
        return Stream.concat(content.left.stream(), Stream.ofNullable(content.opening))
                .filter(group -> !content.open.contains(group))
                .toList();
    }

    /** Records that the files of a replica are about to be created; survives a power loss on return. */
    public synchronized void opening(int group) throws IOException {
        content = new Content(content.open, content.left, content.forgottenBelow, group);
        write();
    }

    /** Records that the node has a replica, before it can acknowledge anything; survives a power loss on return. */
    public synchronized void opened(int group) throws IOException {
        if (!content.open.contains(group)) {
            content = new Content(with(content.open, group), content.left, content.forgottenBelow, null);
            write();
        }
    }

    /** Records that the node has no replica any more; survives a power loss on return. */
    public synchronized void left(int group) throws IOException {
        var earlier = content.left.stream().filter(other -> other != group).toList();
        boolean isFull = earlier.size() >= LEFT_MAX;
        content = new Content(
                content.open.stream().filter(open -> open != group).toList(),
                with(isFull ? earlier.subList(1, earlier.size()) : earlier, group),
                isFull ? Math.max(content.forgottenBelow, earlier.getFirst() + 1) : content.forgottenBelow,
                content.opening);
        write();
    }

    private static List<Integer> with(List<Integer> groups, int group) {
        var more = new TreeSet<>(groups);
        more.add(group);
        return List.copyOf(more);
    }

    /** Stores the groups; survives a power loss on return. */
    private void write() throws IOException {
        file(directory).write(content);
    }

    private static StateFile<Content> file(Path directory) {
        return new StateFile<>(directory.resolve(FILE), Content.class);
    }
}
