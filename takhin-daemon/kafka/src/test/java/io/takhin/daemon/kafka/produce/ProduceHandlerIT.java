package io.takhin.daemon.kafka.produce;

import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.kafka.KafkaTestNode;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.security.AclAccess;
import io.takhin.daemon.security.AuditLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProduceHandlerIT {

    private static final short VERSION = 11;

    /** Records whether each append announces another. */
    private record Announcements(RecordBatches backend, List<Boolean> more) implements RecordBatches {

        @Override
        public CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request) {
            more.add(request.more());
            return backend.append(partition, request);
        }

        @Override
        public CompletableFuture<Outcome<ReadResult>> read(PartitionId partition, ReadRequest request) {
            return backend.read(partition, request);
        }
    }

    @Test
    void announcesTheFurtherPartitionsOfARequestSoThatTheyShareACommit(@TempDir Path data) throws Exception {
        try (var node = KafkaTestNode.start(data, KafkaTestNode.Kind.STANDALONE)) {
            // Given
            var backend = node.backend();
            var records = new Announcements(backend, new ArrayList<>());
            var appends = new ClientAppends(backend, records, new AclAccess(new AuditLog()), (_, _, _, _, _) -> {
                throw new UnsupportedOperationException();
            });
            var request = new ProduceRequestData().setAcks((short) -1);
            for (var name : List.of("a", "b")) {
                done(backend.createTopic(new NewTopic(name, 2, 1, Map.of()), ChangeOptions.DEFAULT));
                request.topicData()
                        .add(new TopicProduceData().setName(name).setPartitionData(List.of(batch(0), batch(1))));
            }

            // When
            new ProduceHandler(backend, appends, new OvertakingBatches())
                    .handle(TestContexts.of(ApiKeys.PRODUCE, VERSION), new ProduceRequest(request, VERSION))
                    .get(1, TimeUnit.MINUTES);

            // Then
            assertEquals(List.of(true, true, true, false), records.more());
        }
    }

    private static PartitionProduceData batch(int partition) {
        return new PartitionProduceData()
                .setIndex(partition)
                .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
    }
}
