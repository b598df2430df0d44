package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.raft.file.RaftFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the metadata log after the newest snapshot at the start of a node, before that log is replayed, for deleted
 * topics.
 */
public final class LaterCommands {

    private static final Logger LOG = LoggerFactory.getLogger(LaterCommands.class);

    private final Set<TopicId> deleted = new HashSet<>();

    /** The commands that have not been applied to {@link #image}. They are applied only if a deletion follows. */
    private final List<MetadataCommand> undecided = new ArrayList<>();

    private MetadataImage image;

    LaterCommands(MetadataImage snapshot) {
        this.image = snapshot;
    }

    /**
     * Reads the log after a snapshot. Read errors are ignored: the Raft group reports them when it opens the log.
     *
     * @param current the directory of the metadata group's log
     */
    public static LaterCommands read(MetadataGroup.At snapshot, Path current) {
        var later = new LaterCommands(snapshot.image());
        try {
            RaftFiles.read(current, snapshot.index() + 1, json -> later.add(command(json)));
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().addKeyValue("directory", current).setCause(e).log("Could not read the metadata log");
        }
        return later;
    }

    /** Takes the next command of the log; null stands for an invalid one. */
    void add(@Nullable MetadataCommand command) {
        if (command == null) {
            return;
        }
        undecided.add(command);
        if (command instanceof MetadataCommand.DeleteTopic(var id)) {
            decideDeletion(id);
        } else if (command instanceof MetadataCommand.ChangeMirror(MirrorChange.DeleteCopy delete)) {
            decideDeletion(delete.topic());
        }
    }

    /**
     * Determines whether a command has really deleted a topic. The log also has deletions that were refused, for
     * instance of a protected topic.
     */
    private void decideDeletion(TopicId id) {
        undecided.forEach(command -> image = after(image, command));
        undecided.clear();
        if (image.topic(id).isEmpty()) {
            deleted.add(id);
        }
    }

    static MetadataImage after(MetadataImage before, MetadataCommand command) {
        try {
            return MetadataMachine.decide(before, command) instanceof Decision.Accepted(var events)
                    ? before.with(events)
                    : before;
        } catch (RuntimeException e) {
            // The Raft group reports the failure when it applies the command.
            return before;
        }
    }

    private static @Nullable MetadataCommand command(byte[] json) {
        try {
            return RecordJson.read(json, MetadataCommand.class, RecordJson.Unknown.IGNORE);
        } catch (RuntimeException e) {
            // Invalid commands are skipped when they are applied.
            return null;
        }
    }

    /** The topics that the commands delete. */
    Set<TopicId> deleted() {
        return deleted;
    }
}
