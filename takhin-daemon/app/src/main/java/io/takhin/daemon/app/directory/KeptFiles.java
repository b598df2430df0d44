package io.takhin.daemon.app.directory;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.file.NodeVolumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * The subdirectory {@code before-reset-N}, to which a forced reset moves a node's files. Files on another volume stay
 * on that volume, and the subdirectory links to them.
 */
public record KeptFiles(Path directory) {

    private static final String PREFIX = "before-reset-";

    /** The first unused subdirectory of a data directory. Creates nothing. */
    public static KeptFiles next(Path data) throws IOException {
        for (int number = 1; ; number++) {
            var kept = new KeptFiles(data.resolve(PREFIX + number));
            var raft = NodeVolumes.raft(data);
            if (!Files.exists(kept.directory)
                    && !Files.exists(kept.within(NodeVolumes.logs(data)))
                    && !(Files.exists(raft) && Files.exists(kept.beside(raft)))) {
                return kept;
            }
        }
    }

    /** The {@code before-reset-N} subdirectories of a data directory. */
    public static List<Path> in(Path data) throws IOException {
        try (var entries = Files.list(data)) {
            return entries.filter(entry -> isKept(String.valueOf(entry.getFileName())))
                    .sorted()
                    .toList();
        }
    }

    static boolean isKept(String name) {
        return name.startsWith(PREFIX) || name.startsWith("." + PREFIX);
    }

    /** Moves an entry of the data directory here. Durable on return. */
    public void add(Path entry) throws IOException {
        DurableFiles.createDirectories(directory);
        var target = directory.resolve(entry.getFileName());
        boolean linked = Files.isSymbolicLink(entry) && Files.isDirectory(entry);
        if (linked && entry.endsWith("raft")) {
            var kept = beside(entry);
            move(entry.toRealPath(), kept);
            Files.createSymbolicLink(target, kept);
            DurableFiles.delete(entry);
        } else if (linked || isMountPoint(entry)) {
            var kept = within(entry.toRealPath());
            DurableFiles.createDirectories(kept);
            Files.createSymbolicLink(target, kept);
            try (var files = Files.list(entry)) {
                for (var file :
                        files.filter(file -> !DataDirectory.isPermanent(file)).toList()) {
                    move(file, kept.resolve(file.getFileName()));
                }
            }
        } else {
            move(entry, target);
        }
        DurableFiles.syncDirectory(directory);
    }

    private boolean isMountPoint(Path entry) throws IOException {
        return Files.isDirectory(entry) && !Files.getFileStore(entry).equals(Files.getFileStore(directory));
    }

    /** The directory for kept files on another volume. Its name begins with a dot, so that the log store ignores it. */
    private Path within(Path volume) {
        return volume.resolve("." + directory.getFileName());
    }

    private Path beside(Path link) throws IOException {
        return link.toRealPath().resolveSibling(directory.getFileName());
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncParent(to);
        DurableFiles.syncParent(from);
    }
}
