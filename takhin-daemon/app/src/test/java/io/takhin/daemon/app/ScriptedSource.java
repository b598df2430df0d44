package io.takhin.daemon.app;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * A broker with the request versions of Kafka 2.8 and one topic, for which it returns whatever bytes a test provides.
 */
final class ScriptedSource implements AutoCloseable {

    private static final Map<ApiKeys, Integer> VERSIONS = Map.of(
            ApiKeys.METADATA,
            11,
            ApiKeys.FETCH,
            12,
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            ApiKeys.API_VERSIONS,
            3,
            ApiKeys.OFFSET_FETCH,
            7,
            ApiKeys.LIST_GROUPS,
            4,
            ApiKeys.LIST_OFFSETS,
            6,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            4);

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final CountDownLatch closed = new CountDownLatch(1);
    private final String topic;
    private final int partitions;
    private final Map<String, String> configs;
    private final BiFunction<Integer, Long, byte[]> fetch;

    private final Map<String, Long> committed = new ConcurrentHashMap<>();

    private volatile String clusterId = "scripted";
    private volatile long highWatermark;
    private volatile long logEnd;

    /** If set, it is sent instead of each response. */
    private volatile byte[] garbage;

    /** Answers a fetch of a partition from an offset on by a function. */
    ScriptedSource(String topic, int partitions, Map<String, String> configs, BiFunction<Integer, Long, byte[]> fetch)
            throws IOException {
        this.topic = topic;
        this.partitions = partitions;
        this.configs = configs;
        this.fetch = fetch;
        Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Sets the offset of a consumer group in partition 0. */
    void commit(String group, long offset) {
        committed.put(group, offset);
    }

    /** Sets what ListOffsets returns for partition 0. */
    void endAt(long newHighWatermark, long newLogEnd) {
        highWatermark = newHighWatermark;
        logEnd = newLogEnd;
    }

    /** Becomes another cluster. Existing connections are closed instead of being answered. */
    void replaceCluster(String newId) {
        clusterId = newId;
    }

    void answerWith(byte[] bytes) {
        garbage = bytes;
    }

    private void accept() {
        try {
            while (true) {
                var socket = server.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException e) {
            // It was closed.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var in = new DataInputStream(socket.getInputStream());
            var connectedTo = clusterId;
            while (closed.getCount() > 0) {
                var frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                var header = RequestHeader.parse(frame);
                var request = header.apiKey().messageType.newRequest();
                request.read(new ByteBufferAccessor(frame), header.apiVersion());
                var head = header.toResponseHeader();
                var body =
                        RequestUtils.serialize(head.data(), head.headerVersion(), answer(request), header.apiVersion());
                if (!connectedTo.equals(clusterId)) {
                    return;
                }
                socket.getOutputStream()
                        .write(Objects.requireNonNullElse(
                                garbage,
                                ByteBuffer.allocate(4 + body.remaining())
                                        .putInt(body.remaining())
                                        .put(body)
                                        .array()));
            }
        } catch (IOException | InterruptedException e) {
            // The client has left.
        }
    }

    private ApiMessage answer(ApiMessage request) throws InterruptedException {
        return switch (request) {
            case ApiVersionsRequestData _ -> {
                var response = new ApiVersionsResponseData();
                VERSIONS.forEach((api, version) -> response.apiKeys()
                        .add(new ApiVersion().setApiKey(api.id).setMaxVersion(version.shortValue())));
                yield response;
            }
            case MetadataRequestData _ -> {
                var response = new MetadataResponseData().setClusterId(clusterId);
                response.brokers()
                        .add(new MetadataResponseBroker().setHost("127.0.0.1").setPort(server.getLocalPort()));
                response.topics()
                        .add(new MetadataResponseTopic()
                                .setName(topic)
                                .setPartitions(IntStream.range(0, partitions)
                                        .mapToObj(n -> new MetadataResponsePartition()
                                                .setPartitionIndex(n)
                                                .setLeaderEpoch(0))
                                        .toList()));
                yield response;
            }
            case DescribeConfigsRequestData _ ->
                new DescribeConfigsResponseData()
                        .setResults(List.of(new DescribeConfigsResult()
                                .setResourceName(topic)
                                .setConfigs(configs.entrySet().stream()
                                        .map(config -> new DescribeConfigsResourceResult()
                                                .setName(config.getKey())
                                                .setValue(config.getValue())
                                                .setConfigSource((byte) 1))
                                        .toList())));
            case OffsetForLeaderEpochRequestData _ -> {
                var response = new OffsetForLeaderEpochResponseData();
                response.topics()
                        .add(new OffsetForLeaderTopicResult()
                                .setTopic(topic)
                                .setPartitions(IntStream.range(0, partitions)
                                        .mapToObj(n -> new EpochEndOffset()
                                                .setPartition(n)
                                                .setLeaderEpoch(0)
                                                .setEndOffset(Long.MAX_VALUE))
                                        .toList()));
                yield response;
            }
            case FetchRequestData wanted -> {
                var _ = closed.await(50, TimeUnit.MILLISECONDS);
                yield new FetchResponseData()
                        .setResponses(List.of(new FetchableTopicResponse()
                                .setTopic(topic)
                                .setPartitions(wanted.topics().getFirst().partitions().stream()
                                        .map(each -> {
                                            var bytes = fetch.apply(each.partition(), each.fetchOffset());
                                            return new PartitionData()
                                                    .setPartitionIndex(each.partition())
                                                    .setHighWatermark(
                                                            bytes.length == 0 ? each.fetchOffset() : Long.MAX_VALUE)
                                                    .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
                                        })
                                        .toList())));
            }
            case ListOffsetsRequestData wanted ->
                new ListOffsetsResponseData()
                        .setTopics(List.of(new ListOffsetsTopicResponse()
                                .setName(topic)
                                .setPartitions(List.of(new ListOffsetsPartitionResponse()
                                        .setOffset(
                                                wanted.replicaId() == ListOffsetsRequest.DEBUGGING_REPLICA_ID
                                                        ? logEnd
                                                        : highWatermark)))));
            case OffsetFetchRequestData wanted ->
                new OffsetFetchResponseData()
                        .setTopics(List.of(new OffsetFetchResponseTopic()
                                .setName(topic)
                                .setPartitions(List.of(new OffsetFetchResponsePartition()
                                        .setCommittedOffset(committed.get(wanted.groupId()))))));
            default ->
                new ListGroupsResponseData()
                        .setGroups(committed.keySet().stream()
                                .map(group ->
                                        new ListedGroup().setGroupId(group).setGroupState("Empty"))
                                .toList());
        };
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        server.close();
    }
}
