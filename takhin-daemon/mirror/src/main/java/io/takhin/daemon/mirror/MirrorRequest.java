package io.takhin.daemon.mirror;

import io.takhin.common.admin.mirror.MirrorStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request between the mirrors of two nodes. The names of the types and their components are part of the protocol. */
sealed interface MirrorRequest {

    /** The mirror's name. */
    String mirror();

    /** Requests a {@link NodeReport}. */
    record Status(String mirror) implements MirrorRequest {}

    /**
     * Makes the metadata leader call {@link MetadataSync#now}, and requests a {@link Synced}. That may take longer than
     * a request between nodes, so the request is repeated with the same id until there is a result.
     */
    record Sync(String mirror, List<String> only, String id) implements MirrorRequest {}

    /** The reply to {@link Sync}; without a result while the run is in progress. */
    record Synced(MetadataSync.@Nullable Result result) {}

    /** Makes a node learn of a promotion, and abort the source's open transactions in the partitions that it leads. */
    record Promoted(String mirror, List<String> topics) implements MirrorRequest {}

    /**
     * What a node knows of a mirror.
     *
     * @param sync null unless it is the metadata leader
     */
    record NodeReport(List<TopicReport> topics, MetadataSync.@Nullable Report sync) {}

    /** The partitions of a topic that a node copies, and their state together. */
    record TopicReport(List<Integer> partitions, MirrorStatus.Topic state) {}

    /** The reply to {@link Promoted}: a line for each aborted transaction. */
    record Aborted(List<String> lines) {}
}
