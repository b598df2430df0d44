package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.SegmentFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The logs of a store that is not open. Changes no file.
 *
 * @param directory see {@link StorageOptions#directory}
 */
public record StoredLogs(Path directory) {

    /** The directory that contains those of a topic's partitions. */
    Path directory(TopicState topic) {
        return directory.resolve(topic.id().toString());
    }

    Path directory(TopicState topic, PartitionId id) {
        return directory(topic).resolve(topic.name() + "-" + id.partition());
    }

    /** Whether a log reaches the end of a range, and its segments in that range are intact. Reads all of them. */
    public boolean isIntact(TopicState topic, PartitionId id, OffsetRange range) throws IOException {
        if (range.startOffset() == range.endOffset()) {
            return true;
        }
        var log = directory(topic, id);
        try {
            var manifest = new ManifestFile(id, log).read().orElse(Manifest.EMPTY);
            if (manifest.endOffset() < range.endOffset()) {
                return false;
            }
            for (var segment : manifest.startingAt(range.startOffset()).segments()) {
                try (var scanner = new BatchScanner(new SegmentFile(log, segment.name()), segment.sizeBytes())) {
                    if (segment.baseOffset() < range.endOffset() && !scanner.hasExactly(segment)) {
                        return false;
                    }
                }
            }
            return true;
        } catch (DamagedLogException e) {
            return false;
        }
    }
}
