package io.takhin.daemon.metrics;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the appends to and reads from a backend, and returns the backend's own futures. */
public final class MeteredRecords implements RecordBatches {

    private final Supplier<? extends RecordBatches> backend;
    private final Meters meters;

    /** Wraps the backend that {@code backend} returns when it is called, and looks up topics in the metadata. */
    public MeteredRecords(Supplier<? extends RecordBatches> backend, Supplier<MetadataImage> metadata) {
        this.backend = backend;
        this.meters = new Meters(metadata);
    }

    /** Counts records that have violated the schema validation of a topic. */
    public void violated(TopicId topic, int records) {
        meters.topic(topic).violated(records);
    }

    Meters meters() {
        return meters;
    }

    @Override
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request) {
        var opened = backend.get();
        var topic = meters.topic(partition.topicId());
        int bytes = request.batches().remaining();
        boolean durable = request.durable();
        long startNs = System.nanoTime();
        meters.appendStarted(bytes);
        var answer = opened.append(partition, request);
        var _ = answer.whenComplete((outcome, _) -> {
            meters.appendEnded(bytes);
            if (durable && outcome instanceof Outcome.Done<Appended>) {
                meters.committed(System.nanoTime() - startNs);
            }
            record(topic, outcome, bytes);
        });
        return answer;
    }

    private static void record(TopicMeter topic, @Nullable Outcome<Appended> outcome, int bytes) {
        if (!(outcome instanceof Outcome.Done<Appended>(var appended))) {
            topic.appendFailed();
        } else if (appended.duplicate()) {
            topic.appended(0, 0); // counted with the first attempt
        } else {
            topic.appended(appended.endOffsetExclusive() - appended.baseOffset(), bytes);
        }
    }

    @Override
    public CompletableFuture<Outcome<ReadResult>> read(PartitionId partition, ReadRequest request) {
        var topic = meters.topic(partition.topicId());
        var answer = backend.get().read(partition, request);
        var _ = answer.whenComplete((outcome, _) -> {
            if (outcome instanceof Outcome.Done<ReadResult>(var result)) {
                topic.read(result.records().sizeBytes());
            } else {
                topic.readFailed();
            }
        });
        return answer;
    }
}
