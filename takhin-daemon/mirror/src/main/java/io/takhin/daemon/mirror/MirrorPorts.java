package io.takhin.daemon.mirror;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.SchemaAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import io.takhin.daemon.port.log.DecompressionLimit;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * What the mirrors of a node work with.
 *
 * @param records writes and reads records, and counts them
 * @param offsetsRetention how long this cluster keeps an offset that is not committed again
 * @param brokerConfigs the node's settings under Kafka's names
 * @param aborts ends an open transaction that no coordinator knows
 * @param schemas the built-in schema registry, empty if it is off
 */
public record MirrorPorts(
        Backend backend,
        RecordBatches records,
        TopicConfigRules rules,
        ConsumerGroupAdmin groups,
        Duration offsetsRetention,
        Map<String, String> brokerConfigs,
        MirrorMemory memory,
        SourceTokens tokens,
        DecompressionLimit decompression,
        Aborts aborts,
        Optional<SchemaAdmin> schemas) {

    /** The timeout of a request to this cluster. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** How many requests for topics or partitions a promotion sends to this cluster at a time. */
    static final int IN_FLIGHT_MAX = 16;

    /** Ends transactions in the partitions that this node leads. */
    @FunctionalInterface
    public interface Aborts {
        /** Completes when the producer's open transaction in the partition has its marker. */
        CompletableFuture<Void> abort(String topic, PartitionId partition, long producerId);
    }

    /** The effective value of a config for a topic with its own {@code configs}; empty if there is no such config. */
    String config(Map<String, String> configs, String name) {
        return rules.effective(configs).stream()
                .filter(entry -> entry.name().equals(name))
                .map(ConfigEntry::value)
                .findAny()
                .orElse("");
    }

    /** The mirrored topic with a name; throws NOT_FOUND. */
    TopicState topic(Mirror mirror, String name) {
        return backend.metadata()
                .topic(name)
                .filter(topic -> topic.isMirroredBy(mirror.name()))
                .orElseThrow(() -> TakhinException.of(
                                ErrorCode.NOT_FOUND, "mirror " + mirror.name() + " does not copy topic " + name)
                        .withHint("list its topics with: takhin mirror status " + mirror.name()));
    }

    /** The fetched batches of a partition, in the present format; the last one may be incomplete. */
    ByteBuffer batches(FetchResponseData.PartitionData data) {
        return data.records() instanceof MemoryRecords fetched
                ? new LegacyBatches(decompression).converted(fetched.buffer().slice())
                : ByteBuffer.allocate(0);
    }

    /** Whether a topic is compacted. */
    boolean isCompacted(TopicState topic) {
        return config(topic.configs(), TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /** Whether this node leads a partition. */
    boolean leads(PartitionId partition) {
        return backend.leader(partition) instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here();
    }

    /** The start of a partition here. */
    long start(PartitionId partition) throws IOException {
        return done(backend.offsetAt(partition, new OffsetQuery.Earliest())).offset();
    }

    /** The end of a partition here, including everything that was acknowledged before the call. */
    long end(PartitionId partition) throws IOException {
        return done(backend.offsetAt(partition, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED)))
                .offset();
    }

    /**
     * The end offsets of all partitions of the given topics, in order, including everything that was acknowledged
     * before the call.
     */
    Map<TopicPartition, Long> ends(List<TopicState> topics) throws IOException {
        return ends(topics, Isolation.READ_UNCOMMITTED);
    }

    /** The end offsets of all partitions of the given topics, in order, as readers with an isolation level see them. */
    Map<TopicPartition, Long> ends(List<TopicState> topics, Isolation isolation) throws IOException {
        var names = new LinkedHashMap<PartitionId, TopicPartition>();
        topics.forEach(topic ->
                topic.partitions().forEach(id -> names.put(id, new TopicPartition(topic.name(), id.partition()))));
        var latest = new OffsetQuery.Latest(isolation);
        var found = await(
                        Futures.each(List.copyOf(names.keySet()), IN_FLIGHT_MAX, id -> backend.offsetAt(id, latest)),
                        TIMEOUT)
                .iterator();
        var ends = new LinkedHashMap<TopicPartition, Long>();
        for (var name : names.values()) {
            ends.put(name, value(found.next()).offset());
        }
        return ends;
    }

    /** Whether the consumer groups of this cluster have had members, by name. */
    Map<String, Application.Presence> presence() throws IOException {
        return done(groups.list(TIMEOUT)).stream()
                .collect(Collectors.toMap(ConsumerGroupAdmin.Group::name, Application.Presence::of, (a, _) -> a));
    }

    /** Combines the state of an application at the source with its presence and offsets in this cluster. */
    Application application(
            String group,
            Application.Activity activity,
            List<Application.Input> inputs,
            Map<String, Application.Presence> presence)
            throws IOException {
        var here = presence.getOrDefault(group, Application.Presence.NEVER);
        boolean irrelevant = here == Application.Presence.SHARE_GROUP
                || inputs.stream().allMatch(Application.Outside.class::isInstance);
        return new Application(group, activity, inputs, here, irrelevant ? Map.of() : offsets(group));
    }

    /** The offsets of a consumer group in this cluster. */
    Map<NamedPartition, Committed> offsets(String group) throws IOException {
        var offsets = new HashMap<NamedPartition, Committed>();
        // Without any consumer group, there is no coordinator to call.
        if (backend.metadata().topic(TopicNames.CONSUMER_OFFSETS).isPresent()) {
            done(groups.offsets(group, TIMEOUT)).forEach(offset -> offsets.put(offset.partition(), offset));
        }
        return offsets;
    }

    /** Waits for the outcome of a request to this cluster and returns its value; also throws for a rejection. */
    static <T> T done(Future<Outcome<T>> reply) throws IOException {
        return value(await(reply, TIMEOUT));
    }

    /** The value of a successful outcome; throws if the request was rejected or its outcome is unknown. */
    static <T> T value(Outcome<T> outcome) throws IOException {
        return switch (outcome) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw new IOException(rejection.message());
            case Outcome.Unknown<T>(var message) -> throw new IOException(message);
        };
    }

    static <T> T await(Future<T> reply, Duration timeout) throws IOException {
        try {
            return reply.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("timed out waiting for this cluster", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
