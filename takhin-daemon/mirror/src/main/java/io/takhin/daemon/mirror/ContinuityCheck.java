package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.MirrorStop;
import io.takhin.daemon.mirror.CopyTask.Step;
import io.takhin.daemon.mirror.SourceCluster.Bound;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Confirms that a broker of the source continues the copies of a {@link Fetcher}, on whose thread it runs.
 *
 * <p>A confirmation holds for one leader epoch of the source and one end of the copy. It advances with the fetcher's
 * own appends. After any other change, and after a failure, the source has to show again that it has the last copied
 * batch: the epoch of that batch must reach the end of the copy there (KIP-320), and the batch must have the same
 * header.
 */
final class ContinuityCheck {

    /** Receives the partitions that can't be fetched. */
    interface Failures {
        /** The partition is to be retried. */
        void fail(Step step, String reason);

        /** The source does not continue the copy. */
        void stop(Step step, CopyRules.Stop stop);
    }

    /**
     * Confirms that the source's leader in {@code leaderEpoch} continues the copy that ends at {@code end}. The next
     * fetch starts at {@code from}.
     */
    private record Confirmed(int leaderEpoch, long end, long from) {}

    private final MirrorPorts ports;
    private final SourceCluster source;
    private final HostPort broker;
    private final Failures failures;
    private final Map<PartitionId, Confirmed> confirmed = new HashMap<>();

    ContinuityCheck(MirrorPorts ports, SourceCluster source, HostPort broker, Failures failures) {
        this.ports = ports;
        this.source = source;
        this.broker = broker;
        this.failures = failures;
    }

    /**
     * Returns the partitions of a round that may be fetched, and forgets the confirmations of partitions that are not
     * in the round.
     */
    List<Step> confirm(List<Step> steps) throws IOException {
        confirmed
                .keySet()
                .retainAll(steps.stream().map(step -> step.task().id()).collect(Collectors.toSet()));
        checkEpochs(steps.stream().filter(step -> !isConfirmed(step)).toList());
        return steps.stream().filter(this::isConfirmed).toList();
    }

    /**
     * Advances a confirmation to the end of the batches being appended. If the append fails, callers must call
     * {@code forget}.
     */
    void appending(Step step, long end) {
        confirmed.put(step.task().id(), new Confirmed(step.task().leaderEpoch(), end, end));
    }

    /** Requires a new confirmation before the next fetch. */
    void forget(Step step) {
        confirmed.remove(step.task().id());
    }

    /** Whether a partition may be fetched without a further check. */
    boolean isConfirmed(Step step) {
        var known = confirmed.get(step.task().id());
        return known != null && known.leaderEpoch == step.task().leaderEpoch() && known.end == step.end();
    }

    /** Where to fetch a confirmed partition from. */
    SourceCluster.Position position(Step step) {
        return new SourceCluster.Position(
                step.task().topic(),
                step.task().id().partition(),
                step.task().leaderEpoch(),
                Objects.requireNonNull(confirmed.get(step.task().id())).from);
    }

    private void accept(Step step, long from) {
        confirmed.put(step.task().id(), new Confirmed(step.task().leaderEpoch(), step.end(), from));
    }

    /**
     * Checks the leader epochs of copies against the source. A partition without a copied batch needs no check: it is
     * fetched from offset 0 until the source refuses that offset.
     */
    private void checkEpochs(List<Step> steps) throws IOException {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        var requested = new HashMap<TopicPartition, Step>();
        for (var step : steps) {
            if (step.progress().sourceEpoch() < 0) {
                // Records from before Kafka 0.11 have no epoch.
                if (step.end() == 0) {
                    accept(step, 0);
                } else {
                    compareLastBatch(step);
                }
                continue;
            }
            var name = step.task().name();
            if (request.topics().find(name.topic()) == null) {
                request.topics().add(new OffsetForLeaderTopic().setTopic(name.topic()));
            }
            request.topics()
                    .find(name.topic())
                    .partitions()
                    .add(new OffsetForLeaderPartition()
                            .setPartition(name.partition())
                            .setCurrentLeaderEpoch(step.task().leaderEpoch())
                            .setLeaderEpoch(step.progress().sourceEpoch()));
            requested.put(name, step);
        }
        if (requested.isEmpty()) {
            return;
        }
        for (var topic : source.call(broker, request, 4, OffsetForLeaderEpochResponseData.class)
                .topics()) {
            for (var answer : topic.partitions()) {
                var step = requested.remove(new TopicPartition(topic.topic(), answer.partition()));
                if (step != null && answer.errorCode() != 0) {
                    failures.fail(
                            step, "the source refuses the end of an epoch: " + Errors.forCode(answer.errorCode()));
                } else if (step != null) {
                    confirm(
                            step,
                            CopyRules.truncation(
                                    step.progress().sourceEpoch(),
                                    step.end(),
                                    answer.leaderEpoch(),
                                    answer.endOffset()));
                }
            }
        }
        requested.values().forEach(step -> failures.fail(step, "the source has not answered for this partition"));
    }

    private void confirm(Step step, Optional<CopyRules.Stop> truncation) throws IOException {
        // A source forgets an epoch when it has deleted all its records. The fetch then shows whether any were missed.
        if (truncation.isEmpty()) {
            compareLastBatch(step);
        } else if (step.progress().sourceEpoch() < step.task().leaderEpoch() && start(step) >= step.end()) {
            accept(step, step.end());
        } else {
            failures.stop(step, truncation.get());
        }
    }

    /**
     * Compares the last copied batch with the source's. Epochs are not enough: a source that was restored from a copy
     * of its disks reuses them for other records.
     */
    private void compareLastBatch(Step step) throws IOException {
        var position = new SourceCluster.Position(
                step.task().topic(), step.task().id().partition(), step.task().leaderEpoch(), step.end() - 1);
        var data = source.fetch(broker, List.of(position), SourceCluster.FETCH_BYTES_MIN, 1, 0)
                .get(step.task().name());
        var error = data == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(data.errorCode());
        Optional<CopyRules.Stop> stop = Optional.empty();
        if (data != null && error == Errors.NONE) {
            stop = CopyRules.replacement(lastHeader(step), ports.batches(data), step.end());
        }
        source.release();
        if (stop.isPresent()) {
            failures.stop(step, stop.get());
        } else if (error == Errors.NONE || error == Errors.OFFSET_OUT_OF_RANGE) {
            accept(step, step.end());
        } else {
            failures.fail(step, "the source refuses the fetch: " + error);
        }
    }

    /** The header of the last copied batch; empty if retention has deleted it here. */
    private ByteBuffer lastHeader(Step step) throws IOException {
        var header = ByteBuffer.allocate(BatchFormat.RECORDS);
        var request = new ReadRequest(step.end() - 1, 1, true, Isolation.READ_UNCOMMITTED);
        if (ports.start(step.task().id()) < step.end()) {
            MirrorPorts.done(ports.backend().read(step.task().id(), request))
                    .records()
                    .read(header, 0);
        }
        return header.flip();
    }

    private long start(Step step) throws IOException {
        return Objects.requireNonNull(starts(List.of(step)).get(step.task().name()));
    }

    private Map<TopicPartition, Long> starts(List<Step> steps) throws IOException {
        var epochs = steps.stream()
                .collect(Collectors.toMap(
                        step -> step.task().name(), step -> step.task().leaderEpoch()));
        return source.offsets(broker, epochs, Bound.START);
    }

    /** Handles partitions whose fetch was out of range: moves a new copy to the source's start, and stops others. */
    void explain(List<Step> steps) throws IOException {
        var starts = steps.isEmpty() ? Map.<TopicPartition, Long>of() : starts(steps);
        for (var step : steps) {
            long start = starts.getOrDefault(step.task().name(), -1L);
            boolean first = step.end() == 0 && !step.progress().complete();
            if (first && start > position(step).offset()) {
                accept(step, start);
            } else if (step.end() == 0 && start <= position(step).offset()) {
                failures.fail(step, "the source refuses its own first offset, " + start);
            } else if (start > step.end()) {
                failures.stop(
                        step,
                        new CopyRules.Stop(
                                MirrorStop.Cause.OVERTAKEN,
                                "the source has deleted offsets " + step.end() + " to " + (start - 1)
                                        + " before they were copied"));
            } else {
                failures.stop(
                        step,
                        new CopyRules.Stop(
                                MirrorStop.Cause.TRUNCATED,
                                "the source has lost records that were copied: it ends before offset " + step.end()));
            }
        }
    }
}
