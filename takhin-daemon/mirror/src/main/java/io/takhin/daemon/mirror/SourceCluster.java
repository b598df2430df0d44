package io.takhin.daemon.mirror;

import static org.apache.kafka.common.requests.ListOffsetsRequest.CONSUMER_REPLICA_ID;
import static org.apache.kafka.common.requests.ListOffsetsRequest.DEBUGGING_REPLICA_ID;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;

import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.config.HostPort;
import io.takhin.common.net.PortKind;
import io.takhin.daemon.core.metadata.Mirror;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A client of a source that only reads. It connects on demand, and every failure is an IOException with a line for the
 * user. Used by one thread; any thread may call {@link #abort}.
 */
final class SourceCluster implements AutoCloseable {

    /** How long the source holds a fetch without new records. */
    static final int FETCH_WAIT_MS = 500;

    static final int FETCH_BYTES_MIN = 16 << 10;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private final MirrorSource source;
    private final @Nullable String clusterId;
    private final MirrorMemory memory;
    private final SourceTokens tokens;
    private final Map<HostPort, SourceConnection> connections = new ConcurrentHashMap<>();

    /** The addresses for metadata requests: the one that answered last comes first. */
    private List<HostPort> known = List.of();

    /** The failure of each broker that has timed out; null unless {@code skipSilentBrokers} was called. */
    private @Nullable Map<HostPort, IOException> silent;

    private @Nullable Long deadlineNanos;
    private volatile boolean aborted;

    /** A client for the cluster with this id, or for any if it is null. */
    SourceCluster(MirrorSource source, @Nullable String clusterId, MirrorMemory memory, SourceTokens tokens) {
        this.source = source;
        this.clusterId = clusterId;
        this.memory = memory;
        this.tokens = tokens;
    }

    /** A client for the source of a mirror. */
    SourceCluster(Mirror mirror, MirrorPorts ports) {
        this(mirror.source(), mirror.sourceClusterId(), ports.memory(), ports.tokens());
    }

    /** Limits the time of all further requests together. */
    SourceCluster within(Duration timeout) {
        deadlineNanos = System.nanoTime() + timeout.toNanos();
        return this;
    }

    /** Begins a series of requests in which a broker times out only once: further requests to it fail at once. */
    void skipSilentBrokers() {
        silent = new HashMap<>();
    }

    /**
     * Sends a request to a broker. Records in the response are accounted for until the next call or {@link #release}.
     */
    <R extends ApiMessage> R call(HostPort broker, ApiMessage request, int versionMax, Class<R> type)
            throws IOException {
        release();
        var earlier = silent == null ? null : silent.get(broker);
        if (earlier != null) {
            throw earlier;
        }
        long deadline = deadlineNanos == null ? System.nanoTime() + REQUEST_TIMEOUT.toNanos() : deadlineNanos;
        var existing = connections.get(broker);
        var connection = existing == null ? new SourceConnection(broker, memory) : existing;
        try {
            if (existing == null) {
                connections.put(broker, connection);
                if (aborted) {
                    throw new IOException("the mirror has stopped");
                }
                connection.open(source.tls(), deadline);
                var sasl = source.sasl();
                if (sasl != null) {
                    SourceLogin.authenticate(connection, sasl, tokens, deadline);
                }
                requireClusterId(connection, deadline);
            }
            return type.cast(connection.call(request, versionMax, deadline));
        } catch (IOException | RuntimeException e) {
            connections.remove(broker);
            connection.close();
            connection.release();
            if (existing != null && e instanceof EOFException) {
                // Brokers close idle connections and expired sessions.
                return call(broker, request, versionMax, type);
            }
            var failure = new IOException(Notes.line("source " + broker + ": " + problem(broker, e)), e);
            if (silent != null && e instanceof SocketTimeoutException) {
                silent.put(broker, failure);
            }
            throw failure;
        }
    }

    /** An address can lead to another cluster at any time, and most requests identify topics only by their names. */
    private void requireClusterId(SourceConnection connection, long deadline) throws IOException {
        if (clusterId != null) {
            var request = new MetadataRequestData().setTopics(List.of());
            var found = SourceLayout.of((MetadataResponseData) connection.call(request, 12, deadline))
                    .clusterId();
            if (!clusterId.equals(found)) {
                throw new IOException("it belongs to cluster " + found + ", not to the source, " + clusterId);
            }
        }
    }

    /** The brokers and these topics, or all topics for null. Never creates a topic. */
    SourceLayout layout(@Nullable Collection<String> topics) throws IOException {
        var failure = new IOException("the source has no address");
        for (var address : Stream.concat(
                        known.stream(), source.servers().stream().map(HostPort::parse))
                .distinct()
                .toList()) {
            try {
                var layout = layout(address, topics);
                known = Stream.concat(Stream.of(address), layout.brokers().stream())
                        .toList();
                for (var gone : connections.keySet().stream()
                        .filter(other -> !known.contains(other))
                        .toList()) {
                    Objects.requireNonNull(connections.remove(gone)).close();
                }
                return layout;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private SourceLayout layout(HostPort broker, @Nullable Collection<String> topics) throws IOException {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(
                        topics == null
                                ? null
                                : topics.stream()
                                        .map(name -> new MetadataRequestTopic().setName(name))
                                        .toList());
        return SourceLayout.of(call(broker, request, 12, MetadataResponseData.class));
    }

    /** The layout of the given topics according to each of these brokers. */
    List<SourceLayout> layouts(List<HostPort> brokers, List<String> topics) throws IOException {
        var layouts = new ArrayList<SourceLayout>();
        for (var broker : brokers) {
            layouts.add(layout(broker, topics));
        }
        return layouts;
    }

    /** The broker that has answered the last call of {@link #layout}. */
    HostPort answering() {
        return known.getFirst();
    }

    /** An offset of a partition, with the fields of ListOffsets that request it. */
    enum Bound {
        START(CONSUMER_REPLICA_ID, EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED),
        LAST_STABLE(CONSUMER_REPLICA_ID, LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED),
        HIGH_WATERMARK(CONSUMER_REPLICA_ID, LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED),
        /** The end of the leader's log. Sources other than Kafka answer with the high watermark. */
        LOG_END(DEBUGGING_REPLICA_ID, LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);

        private final int replicaId;
        private final long timestamp;
        private final IsolationLevel isolation;

        Bound(int replicaId, long timestamp, IsolationLevel isolation) {
            this.replicaId = replicaId;
            this.timestamp = timestamp;
            this.isolation = isolation;
        }
    }

    /** The offset {@code bound} of each partition of the given topics. */
    Map<TopicPartition, Long> offsets(Collection<SourceLayout.Topic> topics, Bound bound) throws IOException {
        var byBroker = new HashMap<HostPort, Map<TopicPartition, Integer>>();
        for (var topic : topics) {
            for (int number = 0; number < topic.partitions(); number++) {
                var leader = topic.leader(number);
                byBroker.computeIfAbsent(leader.address(), _ -> new HashMap<>())
                        .put(new TopicPartition(topic.name(), number), leader.epoch());
            }
        }
        var offsets = new HashMap<TopicPartition, Long>();
        for (var broker : byBroker.entrySet()) {
            offsets.putAll(offsets(broker.getKey(), broker.getValue(), bound));
        }
        return offsets;
    }

    /** The offset {@code bound} of each of these partitions, which the broker must lead in the given epochs. */
    Map<TopicPartition, Long> offsets(HostPort broker, Map<TopicPartition, Integer> epochs, Bound bound)
            throws IOException {
        var topics = new HashMap<String, ListOffsetsTopic>();
        epochs.forEach((partition, epoch) -> topics.computeIfAbsent(
                        partition.topic(), name -> new ListOffsetsTopic().setName(name))
                .partitions()
                .add(new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setCurrentLeaderEpoch(epoch)
                        .setTimestamp(bound.timestamp)));
        var request = new ListOffsetsRequestData()
                .setReplicaId(bound.replicaId)
                .setIsolationLevel(bound.isolation.id())
                .setTopics(List.copyOf(topics.values()));
        var offsets = new HashMap<TopicPartition, Long>();
        for (var topic : call(broker, request, 6, ListOffsetsResponseData.class).topics()) {
            for (var found : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), found.partitionIndex());
                SourceConnection.require(found.errorCode(), "the offsets of " + partition);
                offsets.put(partition, found.offset());
            }
        }
        if (!offsets.keySet().equals(epochs.keySet())) {
            throw new IOException("source " + broker + " has answered for other partitions");
        }
        return offsets;
    }

    /**
     * Describes a failure. Only commands, which have a deadline, probe whether the port is a Kafka port: a running
     * mirror retries all the time.
     */
    private String problem(HostPort broker, Exception e) {
        if (e instanceof UnknownHostException) {
            return "unknown host";
        }
        return deadlineNanos == null || e instanceof SocketTimeoutException
                ? Notes.line(e)
                : PortKind.KAFKA
                        .mismatch(broker.toString())
                        .map(kind -> "that is " + kind + ", not a Kafka port")
                        .orElseGet(() -> Notes.line(e));
    }

    /** A partition to fetch, from an offset on, from the leader of an epoch. */
    record Position(SourceLayout.Topic topic, int partition, int leaderEpoch, long offset) {

        TopicPartition name() {
            return new TopicPartition(topic.name(), partition);
        }
    }

    /**
     * Fetches like a consumer with {@code read_uncommitted}, so the batches include aborted ones and markers. The first
     * partitions are served first.
     */
    Map<TopicPartition, FetchResponseData.PartitionData> fetch(
            HostPort broker, List<Position> positions, int bytesMax, int partitionBytesMax, int waitMs)
            throws IOException {
        var topics = new ArrayList<FetchTopic>();
        var names = new HashMap<Uuid, String>();
        for (var position : positions) {
            var topic = position.topic;
            names.put(topic.id(), topic.name());
            if (topics.isEmpty() || !topics.getLast().topic().equals(topic.name())) {
                topics.add(new FetchTopic().setTopic(topic.name()).setTopicId(topic.id()));
            }
            topics.getLast()
                    .partitions()
                    .add(new FetchPartition()
                            .setPartition(position.partition)
                            .setCurrentLeaderEpoch(position.leaderEpoch)
                            .setFetchOffset(position.offset)
                            .setPartitionMaxBytes(partitionBytesMax));
        }
        var request = new FetchRequestData()
                .setMaxWaitMs(waitMs)
                .setMinBytes(1)
                .setMaxBytes(bytesMax)
                .setTopics(topics);
        // From version 13 on, topics are identified by their ids.
        var response = call(broker, request, names.containsKey(Uuid.ZERO_UUID) ? 12 : 13, FetchResponseData.class);
        SourceConnection.require(response.errorCode(), "a fetch");
        var fetched = new HashMap<TopicPartition, FetchResponseData.PartitionData>();
        for (var topic : response.responses()) {
            var name = topic.topic().isEmpty() ? names.getOrDefault(topic.topicId(), "") : topic.topic();
            topic.partitions().forEach(data -> fetched.put(new TopicPartition(name, data.partitionIndex()), data));
        }
        return fetched;
    }

    /** Releases the memory of the last response. */
    void release() {
        connections.values().forEach(SourceConnection::release);
    }

    /** Makes the request in progress and all further ones fail. */
    void abort() {
        aborted = true;
        connections.values().forEach(SourceConnection::close);
    }

    @Override
    public void close() {
        abort();
        release();
    }
}
