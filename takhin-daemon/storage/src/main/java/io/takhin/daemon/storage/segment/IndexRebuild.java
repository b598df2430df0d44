package io.takhin.daemon.storage.segment;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes the indexes of a segment again from its batches. */
public final class IndexRebuild {

    /** The version of the files until they are complete. No manifest names it. */
    private static final int UNFINISHED = 999_999_999;

    private IndexRebuild() {}

    /**
     * Replaces the index files. Nothing else may write them meanwhile.
     *
     * @throws SegmentException if the batches do not match {@code segment}; the files are then unchanged
     */
    public static void run(SegmentFile file, Segment segment) throws IOException {
        // A deleted file can still be read while it is open, but its directory may be gone too.
        var _ = file.requireSize(0);
        var directory = file.directory();
        var unfinished = new SegmentName(segment.baseOffset(), UNFINISHED);
        var rebuilt = segment.cleared(unfinished);
        try (var scanner = new BatchScanner(file, segment.sizeBytes())) {
            for (var header = scanner.header(0); header.isPresent(); header = scanner.header(rebuilt.sizeBytes())) {
                rebuilt = rebuilt.plus(scanner.describe(rebuilt.sizeBytes(), header.get()), 0)
                        .withRoom(directory);
            }
            if (!rebuilt.content().equals(segment.content())) {
                throw scanner.damage(0, segment.baseOffset(), segment.endOffset());
            }
            var _ = rebuilt.sealed(directory);
            install(unfinished.blocks(directory), segment.name().blocks(directory));
            install(unfinished.transactions(directory), segment.name().transactions(directory));
        } finally {
            unfinished.deleteIndexes(directory);
        }
    }

    private static void install(Path rebuilt, Path target) throws IOException {
        if (Files.exists(rebuilt)) {
            DurableFiles.deleteTree(target);
            Files.move(rebuilt, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
