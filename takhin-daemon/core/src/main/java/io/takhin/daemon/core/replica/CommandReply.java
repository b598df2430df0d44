package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a command.
 *
 * @param refusal why nothing changed, null if the command was accepted
 * @param topic the topic after the change, or before its deletion; null if the command concerns no topic
 * @param value a start offset or the first producer id, 0 for other commands
 * @param index the log index of the command
 * @param released the state of released partitions, null for other commands
 */
public record CommandReply(
        @Nullable Rejection refusal,
        @Nullable TopicState topic,
        long value,
        long index,
        @Nullable List<DataSnapshot.Topic> released) {

    /** A reply without released partitions. */
    public CommandReply(@Nullable Rejection refusal, @Nullable TopicState topic, long value, long index) {
        this(refusal, topic, value, index, null);
    }

    /** An accepted command that returns a number. */
    public static CommandReply value(long value, long index) {
        return new CommandReply(null, null, value, index);
    }

    /** An accepted command that returns a topic. */
    public static CommandReply topic(@Nullable TopicState topic, long index) {
        return new CommandReply(null, topic, 0, index);
    }

    /** A refused command. */
    public static CommandReply refused(Rejection refusal, long index) {
        return new CommandReply(refusal, null, 0, index);
    }

    /** The reply as an outcome. */
    public Outcome<CommandReply> outcome() {
        return refusal == null ? Outcome.done(this) : new Outcome.Rejected<>(refusal);
    }
}
