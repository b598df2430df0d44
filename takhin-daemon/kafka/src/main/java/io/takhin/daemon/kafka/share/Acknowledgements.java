package io.takhin.daemon.kafka.share;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;

/** The acknowledgements of one request for one partition. */
record Acknowledgements(Uuid topicId, int partition, List<ShareAcknowledgementBatch> batches) {

    static final ApiError NOT_ACQUIRED = new ApiError(
            Errors.INVALID_RECORD_STATE, "the member has no lock on these records; they are delivered again");

    /** An offset without a record. */
    private static final byte GAP = 0;

    /**
     * The limit on acknowledge types in a range, far above the number of records that can be in flight. It is needed
     * because Kafka puts all types into a map before it checks the locks.
     */
    private static final int TYPES_LIMIT = 100_000;

    static List<Acknowledgements> of(ShareFetchRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> !partition.acknowledgementBatches().isEmpty())
                        .map(partition -> new Acknowledgements(
                                topic.topicId(),
                                partition.partitionIndex(),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new ShareAcknowledgementBatch(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())))
                .toList();
    }

    static List<Acknowledgements> of(ShareAcknowledgeRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new Acknowledgements(
                                topic.topicId(),
                                partition.partitionIndex(),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new ShareAcknowledgementBatch(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())))
                .toList();
    }

    /**
     * Returns why the acknowledgements are malformed; empty if they are valid. The ranges must ascend, and each range
     * must have a single type, or one type for each offset.
     *
     * @param renews whether the request says that it renews locks (KIP-1222)
     */
    Optional<String> problem(boolean renews) {
        byte typeMax = renews ? AcknowledgeType.RENEW.id : AcknowledgeType.REJECT.id;
        long previous = -1;
        for (var batch : batches) {
            var types = batch.acknowledgeTypes();
            if (batch.firstOffset() <= previous || batch.lastOffset() < batch.firstOffset()) {
                return Optional.of("the offsets of acknowledgements must ascend");
            }
            if (types.isEmpty() || (types.size() > 1 && types.size() - 1 != batch.lastOffset() - batch.firstOffset())) {
                return Optional.of("a range of offsets needs one acknowledge type, or one for each offset");
            }
            if (types.size() >= TYPES_LIMIT) {
                return Optional.of("a range has more acknowledge types than a member can have records");
            }
            if (types.stream().anyMatch(type -> type < GAP || type > typeMax)) {
                return Optional.of("invalid acknowledge type");
            }
            previous = batch.lastOffset();
        }
        return Optional.empty();
    }

    /** Counts the acknowledged records. Called after the acknowledgements were applied. */
    void count(ShareCounts counts) {
        for (var batch : batches) {
            var types = batch.acknowledgeTypes();
            long each = types.size() == 1 ? batch.lastOffset() - batch.firstOffset() + 1 : 1;
            for (byte type : types) {
                if (type != GAP) {
                    counts.add(event(AcknowledgeType.forId(type)), each);
                }
            }
        }
    }

    private static ShareCounts.Event event(AcknowledgeType type) {
        return switch (type) {
            case ACCEPT -> ShareCounts.Event.ACCEPTED;
            case RELEASE -> ShareCounts.Event.RELEASED;
            case REJECT -> ShareCounts.Event.REJECTED;
            case RENEW -> ShareCounts.Event.RENEWED;
        };
    }
}
