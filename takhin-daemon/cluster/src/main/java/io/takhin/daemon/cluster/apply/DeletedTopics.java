package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataIndex;
import java.util.Set;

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

    private final long index;
    private final MetadataImage image;
    private final Set<TopicId> later;

    private DeletedTopics(long index, MetadataImage image, Set<TopicId> later) {
        this.index = index;
        this.image = image;
        this.later = later;
    }

    /** The topics that a snapshot lacks, or that the commands after it delete. */
    public static DeletedTopics of(MetadataGroup.At snapshot, LaterCommands commands) {
        return new DeletedTopics(
                MetadataIndex.of(snapshot.image(), snapshot.index()), snapshot.image(), commands.deleted());
    }

    /** Whether a topic has been deleted, given the metadata index at which a data group learned of it. */
    boolean has(TopicId id, long metadataIndex) {
        return later.contains(id)
                || (metadataIndex <= index && image.topic(id).isEmpty() && !DeletionPause.isIn(image));
    }
}
