import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Writes as fast as the nodes allow, with little CPU time of its own: {@code PreparedBatches BOOTSTRAP TOPIC MIB}.
 *
 * <p>Four idempotent producers each have a connection to every leader. As with Kafka's producer, a connection has five
 * requests in flight, and a request has one batch for each partition of its leader. A batch has 64 records of 1 KiB. The
 * request is serialized once, and only its sequence numbers and checksums change. Fails unless every batch is
 * acknowledged with {@code acks=all}.
 */
final class PreparedBatches {
    private static final int PRODUCERS = 4;
    private static final int IN_FLIGHT = 5;
    private static final int RECORDS = 64;
    private static final int RECORD_BYTES = 1024;

    /** Positions in the header of a batch. */
    private static final int CRC = 17, ATTRIBUTES = 21, BASE_SEQUENCE = 53;

    private static final RequestHeader METADATA = new RequestHeader(ApiKeys.METADATA, (short) 9, "prepared", 0);
    private static final RequestHeader INIT = new RequestHeader(ApiKeys.INIT_PRODUCER_ID, (short) 4, "prepared", 0);
    private static final RequestHeader PRODUCE = new RequestHeader(ApiKeys.PRODUCE, (short) 9, "prepared", 0);

    private PreparedBatches() {}

    public static void main(String[] words) throws Exception {
        var first = words[0].split(",")[0].split(":");
        var bytesLeft = new AtomicLong(Long.parseLong(words[2]) << 20);
        var connections = new ArrayList<Callable<Void>>();
        try (var bootstrap = connect(first[0], Integer.parseInt(first[1]))) {
            var wanted = new MetadataRequestData.MetadataRequestTopic().setName(words[1]);
            var metadata = (MetadataResponseData) call(bootstrap, METADATA, new MetadataRequestData().setTopics(List.of(wanted)));
            for (int n = 0; n < PRODUCERS; n++) {
                long producerId = producerId(bootstrap);
                for (var node : metadata.brokers()) {
                    var partitions = metadata.topics().find(words[1]).partitions().stream()
                            .filter(partition -> partition.leaderId() == node.nodeId())
                            .map(partition -> batch(partition.partitionIndex(), producerId))
                            .toList();
                    if (!partitions.isEmpty()) {
                        connections.add(() -> produce(node, words[1], partitions, bytesLeft));
                    }
                }
            }
        }
        try (var threads = Executors.newCachedThreadPool()) {
            for (var connection : threads.invokeAll(connections, 10, TimeUnit.MINUTES)) {
                connection.get();
            }
        }
        if (bytesLeft.get() > 0) {
            throw new IllegalStateException("topic " + words[1] + " has no leaders");
        }
    }

    /** A node refuses the first requests while it allocates a block of ids. */
    private static long producerId(SocketChannel node) throws Exception {
        var id = new AtomicLong();
        Await.until("a producer id", () -> {
            var reply = (InitProducerIdResponseData) call(node, INIT, new InitProducerIdRequestData().setTransactionalId(null));
            id.set(reply.producerId());
            return reply.errorCode() == Errors.NONE.code();
        });
        return id.get();
    }

    private static ProduceRequestData.PartitionProduceData batch(int partition, long producerId) {
        var random = new Random(partition);
        var records = Stream.generate(() -> {
                    var value = new byte[RECORD_BYTES];
                    random.nextBytes(value);
                    return new SimpleRecord(System.currentTimeMillis(), value);
                })
                .limit(RECORDS)
                .toArray(SimpleRecord[]::new);
        return new ProduceRequestData.PartitionProduceData()
                .setIndex(partition)
                .setRecords(MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, 0, records));
    }

    private static Void produce(
            MetadataResponseData.MetadataResponseBroker leader,
            String topic,
            List<ProduceRequestData.PartitionProduceData> partitions,
            AtomicLong bytesLeft)
            throws IOException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(partitions));
        var frame = frame(PRODUCE, request);
        var batches = batchesIn(frame);
        long bytes = (long) batches.size() * RECORDS * RECORD_BYTES;
        try (var connection = connect(leader.host(), leader.port())) {
            int inFlight = 0;
            for (int sequence = 0; bytesLeft.getAndAdd(-bytes) > 0; sequence += RECORDS) {
                for (var batch : batches) {
                    var crc = new CRC32C();
                    crc.update(batch.putInt(BASE_SEQUENCE, sequence).position(ATTRIBUTES));
                    batch.putInt(CRC, (int) crc.getValue());
                }
                connection.write(frame.rewind());
                if (++inFlight == IN_FLIGHT) {
                    requireAcknowledgement(connection);
                    inFlight--;
                }
            }
            for (; inFlight > 0; inFlight--) {
                requireAcknowledgement(connection);
            }
        }
        return null;
    }

    /** The batches of a produce request, as slices of its frame. */
    private static List<ByteBuffer> batchesIn(ByteBuffer frame) {
        var body = frame.duplicate().position(Integer.BYTES);
        var version = RequestHeader.parse(body).apiVersion();
        return new ProduceRequestData(new ByteBufferAccessor(body), version).topicData().stream()
                .flatMap(topic -> topic.partitionData().stream())
                .map(partition -> ((MemoryRecords) partition.records()).buffer())
                .toList();
    }

    private static void requireAcknowledgement(SocketChannel connection) throws IOException {
        for (var topic : ((ProduceResponseData) response(connection, PRODUCE)).responses()) {
            topic.partitionResponses().forEach(partition -> Errors.forCode(partition.errorCode()).maybeThrow());
        }
    }

    private static SocketChannel connect(String host, int port) throws IOException {
        return SocketChannel.open(new InetSocketAddress(host, port)).setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    private static ByteBuffer frame(RequestHeader header, ApiMessage request) {
        var bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        return ByteBuffer.allocateDirect(Integer.BYTES + bytes.remaining()).putInt(bytes.remaining()).put(bytes).flip();
    }

    private static ApiMessage call(SocketChannel connection, RequestHeader header, ApiMessage request) throws IOException {
        connection.write(frame(header, request));
        return response(connection, header);
    }

    private static ApiMessage response(SocketChannel connection, RequestHeader header) throws IOException {
        return AbstractResponse.parseResponse(read(connection, read(connection, Integer.BYTES).getInt()), header).data();
    }

    private static ByteBuffer read(SocketChannel connection, int count) throws IOException {
        var bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            if (connection.read(bytes) < 0) {
                throw new EOFException("a node has closed its connection");
            }
        }
        return bytes.flip();
    }
}
