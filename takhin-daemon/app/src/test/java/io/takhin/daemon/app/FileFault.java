package io.takhin.daemon.app;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;

/** What can happen to a file or directory. Files are changed in place, so that a node that has them open sees it. */
public enum FileFault {
    DELETED,
    EMPTIED,
    CUT,
    ZEROED,
    FLIPPED,
    SWAPPED,
    OUTDATED;

    boolean appliesTo(Path path) {
        return Files.isRegularFile(path) || !Set.of(CUT, ZEROED, FLIPPED).contains(this);
    }

    /**
     * Damages a file or directory.
     *
     * @param other one of the same kind from another log
     * @param older its earlier version; a file without one gets its first half, as it was while it grew
     */
    public void apply(Path path, Path other, Path older, Random random) throws IOException {
        if (this == DELETED) {
            DurableFiles.deleteTree(path);
        } else if (Files.isDirectory(path)) {
            DurableFiles.deleteTree(path);
            if (this == EMPTIED || (this == OUTDATED && !Files.exists(older))) {
                Files.createDirectories(path);
            } else {
                copy(this == SWAPPED ? other : older, path);
            }
        } else {
            var bytes = Files.readAllBytes(path);
            Files.write(
                    path,
                    switch (this) {
                        case DELETED, EMPTIED -> new byte[0];
                        case CUT -> Arrays.copyOf(bytes, random.nextInt(used(bytes)));
                        case ZEROED -> new byte[bytes.length];
                        case FLIPPED -> flipped(bytes, random);
                        case SWAPPED -> Files.readAllBytes(other);
                        case OUTDATED ->
                            Files.exists(older) ? Files.readAllBytes(older) : Arrays.copyOf(bytes, bytes.length / 2);
                    });
        }
    }

    /** The length without the zeros of preallocated space; at least 1. */
    private static int used(byte[] bytes) {
        int length = bytes.length;
        while (length > 1 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }

    /** Half of the flips hit the fields that the checksum of a batch leaves out. */
    private static byte[] flipped(byte[] bytes, Random random) {
        bytes[random.nextInt(random.nextBoolean() ? Math.min(BatchFormat.CRC, bytes.length) : used(bytes))] ^=
                (byte) (1 << random.nextInt(8));
        return bytes;
    }

    static void copy(Path from, Path to) throws IOException {
        try (var paths = Files.walk(from)) {
            for (var path : paths.filter(Files::isRegularFile).toList()) {
                var target = to.resolve(from.relativize(path));
                Files.createDirectories(target.getParent());
                Files.copy(path, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
