import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import jdk.net.ExtendedSocketOptions;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * A lower bound for the cost of a write that is synced on a majority of three nodes and stored in partition logs.
 * {@code ShortestPath ID PORT DATA_GROUPS DIRECTORY} is one node, which serves Kafka's producers.
 *
 * <p>One thread on each node handles an entry, in one buffer that is never copied. An entry has all requests that have
 * arrived. There are no elections, no validation and no consumers, and all partitions of a leader share a file.
 */
public final class ShortestPath {
    private static final int PARTITIONS = 6;
    private static final int BUFFER_BYTES = 4 << 20;
    private static final int RAFT_LOG_BYTES = 64 << 20;

    private static int id;
    private static int port;
    private static int groups;
    private static Replica own;
    private static final List<SocketChannel> FOLLOWERS = new ArrayList<>();

    /** A Raft log that is overwritten again and again, and a partition log that is never synced. */
    private record Replica(FileChannel raft, FileChannel records) {
        static Replica in(Path directory) throws IOException {
            var raft = Files.createTempFile(directory, "raft", "");
            return new Replica(
                    FileChannel.open(raft, WRITE),
                    FileChannel.open(Files.createTempFile(directory, "records", ""), WRITE));
        }

        void sync(ByteBuffer buffer, int bytes) throws IOException {
            new CRC32C().update(buffer.slice(0, bytes));
            if (raft.position() > RAFT_LOG_BYTES) {
                raft.position(0);
            }
            raft.write(buffer.slice(0, bytes));
            raft.force(false);
        }
    }

    private interface Session {
        void serve(SocketChannel connection, ByteBuffer buffer) throws IOException;
    }

    public static void main(String[] arguments) throws IOException {
        id = Integer.parseInt(arguments[0]);
        port = Integer.parseInt(arguments[1]);
        groups = Integer.parseInt(arguments[2]);
        var directory = Files.createDirectories(Path.of(arguments[3]));
        own = Replica.in(directory);
        accept(address(10 + id), (leader, buffer) -> follow(leader, buffer, Replica.in(directory)));
        accept(address(id), ShortestPath::lead);
    }

    private static InetSocketAddress address(int offset) {
        return new InetSocketAddress("127.0.0.1", port + offset);
    }

    private static void accept(InetSocketAddress address, Session session) throws IOException {
        acceptNext(ServerSocketChannel.open().bind(address), session);
    }

    private static void acceptNext(ServerSocketChannel listener, Session session) {
        Thread.ofPlatform().start(() -> {
            try (var connection = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true)) {
                acceptNext(listener, session);
                session.serve(connection, ByteBuffer.allocateDirect(BUFFER_BYTES));
            } catch (IOException e) {
                System.err.println(e);
            }
        });
    }

    private static void follow(SocketChannel leader, ByteBuffer buffer, Replica replica) throws IOException {
        var reply = ByteBuffer.allocateDirect(1);
        while (true) {
            buffer.clear();
            do {
                read(leader, buffer);
            } while (endOfFrame(buffer, 0) < 0);
            replica.sync(buffer, buffer.position());
            leader.write(reply.clear());
            replica.records.write(buffer.flip());
        }
    }

    private static void lead(SocketChannel client, ByteBuffer buffer) throws IOException {
        var responses = ByteBuffer.allocateDirect(64 << 10);
        while (true) {
            // As in takhin, a client that waits for TCP's acknowledgement gets it at once.
            do {
                read(client, buffer);
                client.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
            } while (buffer.hasRemaining() && client.socket().getInputStream().available() > 0);
            boolean hasRecords = false;
            int at = 0;
            for (int end; (end = endOfFrame(buffer, at)) > 0; at = end) {
                var request = buffer.slice(at + Integer.BYTES, end - at - Integer.BYTES);
                var header = RequestHeader.parse(request);
                hasRecords |= header.apiKey() == ApiKeys.PRODUCE;
                var head = header.toResponseHeader();
                var bytes = RequestUtils.serialize(
                        head.data(), head.headerVersion(), answer(header, request), header.apiVersion());
                responses.putInt(bytes.remaining()).put(bytes);
            }
            if (hasRecords) {
                replicate(buffer, at);
            }
            if (at > 0) {
                client.write(responses.flip());
                responses.clear();
                buffer.flip().position(at).compact();
            }
        }
    }

    private static synchronized void replicate(ByteBuffer buffer, int bytes) throws IOException {
        while (FOLLOWERS.size() < 2) {
            FOLLOWERS.add(SocketChannel.open(address(11 + (id + FOLLOWERS.size()) % 3))
                    .setOption(StandardSocketOptions.TCP_NODELAY, true));
        }
        for (var follower : FOLLOWERS) {
            follower.write(new ByteBuffer[] {ByteBuffer.allocate(4).putInt(0, bytes), buffer.slice(0, bytes)});
        }
        own.sync(buffer, bytes);
        for (var follower : FOLLOWERS) {
            read(follower, ByteBuffer.allocate(1));
        }
        own.records.write(buffer.slice(0, bytes));
    }

    private static void read(SocketChannel connection, ByteBuffer buffer) throws IOException {
        if (connection.read(buffer) < 0) {
            throw new EOFException();
        }
    }

    /** The position after the frame at a position, or -1 if it is incomplete. */
    private static int endOfFrame(ByteBuffer buffer, int at) {
        int body = at + Integer.BYTES;
        return body <= buffer.position() && body + buffer.getInt(at) <= buffer.position() ? body + buffer.getInt(at) : -1;
    }

    private static ApiMessage answer(RequestHeader header, ByteBuffer request) {
        var in = new ByteBufferAccessor(request);
        return switch (header.apiKey()) {
            case PRODUCE -> acknowledge(new ProduceRequestData(in, header.apiVersion()));
            case METADATA -> metadata(new MetadataRequestData(in, header.apiVersion()));
            case INIT_PRODUCER_ID -> new InitProducerIdResponseData().setProducerId(1);
            default -> versions();
        };
    }

    private static ApiMessage acknowledge(ProduceRequestData request) {
        var response = new ProduceResponseData();
        for (var topic : request.topicData()) {
            var partitions = topic.partitionData().stream()
                    .map(partition -> new ProduceResponseData.PartitionProduceResponse().setIndex(partition.index()));
            response.responses().add(new ProduceResponseData.TopicProduceResponse().setName(topic.name()).setPartitionResponses(partitions.toList()));
        }
        return response;
    }

    private static ApiMessage metadata(MetadataRequestData request) {
        var response = new MetadataResponseData();
        for (int node = 1; node <= 3; node++) {
            response.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(node).setHost("127.0.0.1").setPort(port + node));
        }
        for (var wanted : request.topics()) {
            var topic = new MetadataResponseData.MetadataResponseTopic().setName(wanted.name());
            for (int partition = 0; partition < PARTITIONS; partition++) {
                topic.partitions().add(new MetadataResponseData.MetadataResponsePartition().setPartitionIndex(partition).setLeaderId(1 + partition % groups));
            }
            response.topics().add(topic);
        }
        return response;
    }

    /** Versions without topic ids. librdkafka uses batches of format 2 only if Fetch is listed too. */
    private static ApiMessage versions() {
        var response = new ApiVersionsResponseData();
        for (var key : List.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.METADATA, ApiKeys.API_VERSIONS, ApiKeys.INIT_PRODUCER_ID)) {
            response.apiKeys().add(new ApiVersionsResponseData.ApiVersion().setApiKey(key.id).setMaxVersion((short) Math.min(9, key.latestVersion(false))));
        }
        return response;
    }
}
