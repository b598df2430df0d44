package io.takhin.cli.record.group;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.TopicId;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Keeps the fetches and commits of a member to the topics that it started with. Kafka's consumer keeps its positions by
 * name, so it would continue and commit them in a new topic of that name. Used by one thread at a time.
 */
final class PinnedTopics implements AutoCloseable {

    /**
     * The minimum time from the last check of the topic ids to the check before a commit, which spares a fast reader a
     * second check for each poll. A deletion within this time is reported by the next check.
     */
    private static final long INTERVAL_NS = Duration.ofMillis(100).toNanos();

    private static final long IDLE_INTERVAL_NS = Duration.ofSeconds(5).toNanos();
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ENDING_TIMEOUT = Duration.ofSeconds(4);

    private final Admin admin;
    private final Function<String, Optional<TopicId>> currentIds;
    private final Map<String, TopicId> ids = new HashMap<>();
    private final SortedSet<String> deleted = new TreeSet<>();
    private long checkedNs = System.nanoTime();
    private long triedNs = checkedNs;
    private Duration commitTimeout = KafkaClients.CALL_TIMEOUT;

    /**
     * Pins each topic that exists.
     *
     * @param currentIds returns the id of a topic by a linearizable read. It is consulted when a node reports a
     *     different id, because that node's metadata may lag
     */
    PinnedTopics(ConsumerGroupRequest request, Function<String, Optional<TopicId>> currentIds) {
        this.currentIds = currentIds;
        request.topics().forEach(topic -> currentIds.apply(topic).ifPresent(id -> ids.put(topic, id)));
        this.admin = KafkaClients.admin(request);
    }

    /** Pins the topics that were created after the start. Must be called before their partitions are fetched. */
    void assigned(Collection<TopicPartition> partitions) {
        partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .filter(topic -> !ids.containsKey(topic))
                .forEach(topic ->
                        currentIds.apply(topic).ifPresentOrElse(id -> ids.put(topic, id), () -> deleted.add(topic)));
    }

    /** The id of a topic that was assigned and is not among {@link #deleted}. */
    private TopicId idOf(String topic) {
        return Objects.requireNonNull(ids.get(topic), topic);
    }

    /** Commits the offsets of the topics that still exist. */
    void commit(Commits commits, Consumer<?, ?> consumer) {
        if (!commits.hasReady()) {
            return;
        }
        forgetDeleted(commits);
        try {
            commits.commit(consumer, this::idOf, Collections.min(List.of(FIRST_COMMIT_TIMEOUT, commitTimeout)));
        } catch (TimeoutException e) {
            // The consumer retries the commit of a topic that was just deleted, without saying so.
            forgetDeleted(commits);
            commits.commit(consumer, this::idOf, commitTimeout);
        }
    }

    private void forgetDeleted(Commits commits) {
        if (System.nanoTime() - checkedNs > INTERVAL_NS) {
            check(commitTimeout);
        }
        commits.forget(deleted);
    }

    /** Shortens the waits from now on, because the command is ending. */
    void hurry(TimeLimit limit) {
        commitTimeout = limit.forLeaving(ENDING_TIMEOUT);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }

    /** Throws NOT_FOUND unless records that were just fetched are of the pinned topics. */
    void requireFetched() {
        check(KafkaClients.CALL_TIMEOUT);
        requireNotDeleted();
    }

    /** Throws NOT_FOUND within seconds of a deletion. Cheap enough for each step of a wait. */
    void watch() {
        if (System.nanoTime() - triedNs > IDLE_INTERVAL_NS) {
            look();
        }
        requireNotDeleted();
    }

    /** Throws NOT_FOUND after a deletion, if a node answers. */
    void look() {
        try {
            check(IDLE_TIMEOUT);
        } catch (RetriableException e) {
            // An idle member must survive an outage, so a failed check is ignored.
        }
        requireNotDeleted();
    }

    private void requireNotDeleted() {
        if (!deleted.isEmpty()) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "topic " + deleted.first() + " was deleted")
                    .withHint("if it was created again, read the new topic with --from start");
        }
    }

    private void check(Duration timeout) {
        triedNs = System.nanoTime();
        var options = new DescribeTopicsOptions().timeoutMs((int) timeout.toMillis());
        admin.describeTopics(List.copyOf(ids.keySet()), options)
                .topicNameValues()
                .forEach((topic, answer) -> {
                    var pinned = Optional.of(idOf(topic));
                    if (!idIn(answer).equals(pinned) && !currentIds.apply(topic).equals(pinned)) {
                        deleted.add(topic);
                    }
                });
        checkedNs = triedNs;
    }

    private static Optional<TopicId> idIn(Future<TopicDescription> answer) {
        try {
            return Optional.of(TopicId.parse(answer.get().topicId().toString()));
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return Optional.empty();
            }
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e);
        }
    }
}
