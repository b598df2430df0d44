package io.takhin.daemon.core.metadata;

import io.takhin.common.admin.mirror.MirrorAlter;
import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.model.TopicId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of a {@link Mirror}. The names of the types and their components are part of the command log's format. */
public sealed interface MirrorChange {

    /** The mirror's name. */
    String name();

    /** Creates a mirror. Repeating the same command has no effect. */
    record Create(String name, MirrorSource source, String sourceClusterId, MirrorSettings settings)
            implements MirrorChange {}

    /** Changes the settings that a request names. */
    record Alter(MirrorAlter.Request request) implements MirrorChange {
        @Override
        public String name() {
            return request.name();
        }
    }

    /** Stops partitions. A partition that is already stopped keeps its first cause. */
    record Stop(String name, List<MirrorStop> stops) implements MirrorChange {
        /** Copies the list. */
        public Stop {
            stops = List.copyOf(stops);
        }
    }

    /**
     * Turns a mirrored topic into an ordinary one. Repeating it has no effect.
     *
     * @param ends the sum of the last stable offsets of the copy; null if it has no source
     */
    record Promote(String name, TopicId topic, @Nullable Long ends) implements MirrorChange {}

    /** Deletes a mirrored topic, unless it has been promoted, or the mirror is paused or does not follow deletions. */
    record DeleteCopy(String name, TopicId topic) implements MirrorChange {}

    /** Deletes a mirror without topics. */
    record Delete(String name) implements MirrorChange {}
}
