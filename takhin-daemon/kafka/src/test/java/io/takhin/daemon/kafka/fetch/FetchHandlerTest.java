package io.takhin.daemon.kafka.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.KafkaSettings;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

class FetchHandlerTest {

    private static final short VERSION = 12;
    private static final int PARTITIONS = 1001;

    private record Nothing() implements RecordSlice {
        @Override
        public int sizeBytes() {
            return 0;
        }

        @Override
        public long transferTo(WritableByteChannel target, long position, int count) {
            return 0;
        }

        @Override
        public void read(ByteBuffer target, int position) {}
    }

    /** A topic without records. */
    private static Backend backend() {
        var topic = new TopicState(
                new TopicId(1, 2),
                "t",
                Collections.nCopies(PARTITIONS, 0),
                1,
                new TreeMap<>(),
                5,
                new ReplicaAssignment(List.of()));
        var metadata = MetadataImage.EMPTY.with(new MetadataEvent.TopicCreated(topic));
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, _) -> switch (method.getName()) {
                    case "metadata" -> metadata;
                    case "nodeId" -> 1;
                    case "cluster" -> new ClusterView("c", 1, OptionalInt.of(1), List.of(), true, "");
                    case "leader" -> Outcome.done(new PartitionLeader(true, 1));
                    case "read" ->
                        CompletableFuture.completedFuture(
                                Outcome.done(new ReadResult(new Nothing(), 0, 0, 0, List.of())));
                    case "onAppend" -> (Subscription) () -> {};
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private static FetchRequest request(int partitions, int waitMs, FetchMetadata session) {
        var all = new LinkedHashMap<TopicPartition, FetchRequest.PartitionData>();
        for (int i = 0; i < partitions; i++) {
            all.put(
                    new TopicPartition("t", i),
                    new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1000, Optional.empty()));
        }
        return FetchRequest.Builder.forConsumer(VERSION, waitMs, 1, all)
                .metadata(session)
                .build(VERSION);
    }

    @Test
    void limitsTheWaitByThePartitionsOfTheSession() throws Exception {
        // Given
        var settings = new KafkaSettings(false, 1000, 10, 1, Path.of("logs"), Map.of());
        try (var handler = new FetchHandler(backend(), backend(), settings)) {
            var context = TestContexts.of(ApiKeys.FETCH, VERSION);
            var opened = (FetchResponse) ((Reply.Answer)
                            handler.handle(context, request(PARTITIONS, 0, FetchMetadata.INITIAL))
                                    .get(30, TimeUnit.SECONDS))
                    .response();
            var next = FetchMetadata.newIncremental(opened.sessionId());

            // When
            var answer = (Reply.Answer)
                    handler.handle(context, request(0, 120_000, next)).get(30, TimeUnit.SECONDS);

            // Then
            assertEquals(Set.of(Errors.NONE), answer.response().errorCounts().keySet());
        }
    }
}
