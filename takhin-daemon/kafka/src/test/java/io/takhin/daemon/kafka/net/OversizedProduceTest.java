package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OversizedProduceTest {

    private static ByteBuffer request(short version, int recordBytes) {
        var data = new ProduceRequestData().setAcks((short) -1).setTransactionalId("txn");
        for (int topic = 1; topic <= 3; topic++) {
            var partitions = IntStream.range(0, topic % 3 * 2)
                    .mapToObj(index -> new PartitionProduceData()
                            .setIndex(index)
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(recordBytes))))
                    .toList();
            data.topicData()
                    .add(new TopicProduceData()
                            .setName("topic-" + topic)
                            .setTopicId(new Uuid(1, topic))
                            .setPartitionData(partitions));
        }
        return new ProduceRequest(data, version)
                .serializeWithHeader(new RequestHeader(ApiKeys.PRODUCE, version, "client", 7));
    }

    /** Lets the bytes arrive one by one. */
    private static ByteBuffer skim(ByteBuffer frame) throws IOException {
        var oversized = new OversizedProduce(frame.remaining(), 10);
        var channel = Channels.newChannel(new InputStream() {
            @Override
            public int read() {
                return frame.get() & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                target[offset] = frame.get();
                return 1;
            }
        });
        oversized.readFrom(channel);
        return oversized.withoutRecords().orElseThrow().rewind();
    }

    @ParameterizedTest
    @ValueSource(shorts = {3, 8, 9, 12, 13})
    void keepsEverythingButTheRecords(short version) throws IOException {
        assertEquals(request(version, 0), skim(request(version, 1000)));
    }

    @Test
    void refusesOtherRequestsAtOnce() {
        assertThrows(
                InvalidReceiveException.class,
                () -> skim(ByteBuffer.allocate(100).putShort(0, ApiKeys.METADATA.id)));
    }
}
