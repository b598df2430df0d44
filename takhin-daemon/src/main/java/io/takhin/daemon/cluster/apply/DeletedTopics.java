package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.raft.file.RaftFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that are deleted by entries in the metadata group's log, as found at startup. Data groups that replay
 * their Raft logs from older snapshots need no partition logs for these topics.
 *
 * <p>The last entries of the log may not be committed. {@link Replicas#endReplay} therefore checks the topics again
 * after the node has caught up.
 */
public final class DeletedTopics {

    /** No topics: all partition logs are opened. */
    public static final DeletedTopics NONE = new DeletedTopics(-1, MetadataImage.EMPTY, Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

    private final long index;
    private final MetadataImage image;
    private final Set<TopicId> later;

    private DeletedTopics(long index, MetadataImage image, Set<TopicId> later) {
        this.index = index;
        this.image = image;
        this.later = later;
    }

    /**
     * Reads the log after a snapshot. Errors are ignored: the group reports them when it opens the log.
     *
     * @param snapshot the newest snapshot of the metadata
     * @param current the directory of the metadata group's log
     */
    public static DeletedTopics of(MetadataGroup.At snapshot, Path current) {
        var later = new HashSet<TopicId>();
        try {
            RaftFiles.read(current, snapshot.index() + 1, json -> {
                if (command(json) instanceof MetadataCommand.DeleteTopic(var id)) {
                    later.add(id);
                }
            });
        } catch (IOException | RuntimeException e) {
            LOG.atDebug()
                    .addKeyValue("directory", current)
                    .setCause(e)
                    .log("Could not read deletions from the metadata log");
        }
        return new DeletedTopics(snapshot.index(), snapshot.image(), later);
    }

    private static @Nullable MetadataCommand command(byte[] json) {
        try {
            return RecordJson.read(json, MetadataCommand.class, RecordJson.Unknown.IGNORE);
        } catch (RuntimeException e) {
            // Invalid commands are skipped when they are applied.
            return null;
        }
    }

    /** Whether a topic is deleted that a data group learnt of at an index of the metadata. */
    boolean has(TopicId id, long metadataIndex) {
        return later.contains(id) || (metadataIndex <= index && image.topic(id).isEmpty());
    }
}
