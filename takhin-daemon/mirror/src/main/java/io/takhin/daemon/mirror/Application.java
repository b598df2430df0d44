package io.takhin.daemon.mirror;

import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Everything that both clusters show about an application, which is identified by its consumer group.
 *
 * @param inputs its offsets at the source, in all topics
 * @param here its offsets in this cluster
 */
record Application(
        String name, Activity activity, List<Input> inputs, Presence presence, Map<NamedPartition, Committed> here) {

    /** What the application does at the source. */
    enum Activity {
        STOPPED,
        /** The consumer group has no members, but its offsets have changed recently, see {@link CommitHistory}. */
        COMMITTING,
        MEMBERS,
        /** An open transaction may replace some of the consumer group's offsets. */
        TRANSACTION
    }

    /** Whether the consumer group has had members in this cluster. */
    enum Presence {
        NEVER,
        STOPPED,
        RUNNING,
        /** A share group has the same name. A share group has state without having committed offsets. */
        SHARE_GROUP;

        static Presence of(ConsumerGroupAdmin.Group group) {
            if (group.protocol().equalsIgnoreCase(ConsumerGroupAdmin.SHARE)) {
                return SHARE_GROUP;
            }
            return !group.joined() ? NEVER : hasMembers(group.state()) ? RUNNING : STOPPED;
        }
    }

    /** Whether a consumer group in this state has members. */
    static boolean hasMembers(String state) {
        return !state.equals("Empty") && !state.equals("Dead");
    }

    /** A partition that the application reads. */
    sealed interface Input {

        /** The application's committed offset at the source. */
        Committed there();

        default NamedPartition partition() {
            return there().partition();
        }
    }

    /**
     * The mirror copies the partition.
     *
     * @param start the start of the copy
     * @param end the end of the copy, or an earlier end that already reaches the committed offset
     * @param next the first offset that the application would read at the source
     * @param covered the application's offset in {@link CoveredOffsets}, null if there is none
     * @param written see {@link WrittenOffsets#offset}
     * @param schemaProblem why its records can't be decoded here, null if they can: see {@link SchemaSamples}
     */
    record Copied(
            Committed there,
            long start,
            long end,
            long next,
            @Nullable Committed covered,
            OptionalLong written,
            @Nullable String schemaProblem)
            implements Input {

        /** A partition whose records have no unknown schemas. */
        Copied(Committed there, long start, long end, long next, @Nullable Committed covered, OptionalLong written) {
            this(there, start, end, next, covered, written, null);
        }

        /** A partition as it will be once its copy is complete. */
        static Copied complete(Committed there, @Nullable String schemaProblem) {
            return new Copied(there, 0, there.offset(), there.offset(), there, OptionalLong.empty(), schemaProblem);
        }
    }

    /** The mirror should copy the partition, but does not. */
    record Uncopied(Committed there) implements Input {}

    /** The topic was promoted, so the offset is no longer copied from the source. */
    record Promoted(Committed there) implements Input {}

    /** The topic does not match the mirror. */
    record Outside(Committed there) implements Input {}
}
