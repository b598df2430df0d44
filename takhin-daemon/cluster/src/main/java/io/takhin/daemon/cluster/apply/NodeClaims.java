package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogClaims.Basis;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogOwner;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The claims of a node's data groups on its partition logs. They are read from the groups' states. Thread-safe. */
final class NodeClaims {

    /** A replica of a data group on this node. */
    interface Claimant {
        /** The state after the last applied entry. */
        DataGroupImage image();

        /** The states that a restart may begin with: that of the newest snapshot, and of one that is being written. */
        List<DataGroupImage> saved();
    }

    private final String clusterId;
    private final Map<Integer, Claimant> groups = new ConcurrentSkipListMap<>();

    /** Logs keep their owner in memory, and most are equal, so they share an object. */
    private volatile LogOwner lastOwner = LogOwner.NONE;

    NodeClaims(String clusterId) {
        this.clusterId = clusterId;
    }

    void add(Claimant group) {
        groups.put(group.image().group(), group);
    }

    void remove(int group) {
        groups.remove(group);
    }

    List<DataGroupImage> images() {
        return groups.values().stream().map(Claimant::image).toList();
    }

    /** The claim of a data group in one of its states, which must have the partition. */
    Claim of(DataGroupImage group, PartitionId id, Basis basis) {
        var placed = group.topic(id.topicId()).orElseThrow();
        var state = group.partition(id);
        var owner = LogOwner.of(clusterId, placed.topic(), id.partition(), placed.metadataIndex())
                .in(state.released() ? LogOwner.State.RELEASED : LogOwner.State.WHOLE);
        var last = lastOwner;
        lastOwner = owner.equals(last) ? last : owner;
        return new Claim(owner.equals(last) ? last : owner, state.offsets(), basis);
    }

    /**
     * Whether no other data group has a later generation of a partition than this state has, now or after a restart.
     */
    boolean isNewest(DataGroupImage group, PartitionId id) {
        for (var other : groups.values()) {
            var image = other.image();
            if (image.group() != group.group()
                    && (isLater(image, group, id)
                            || other.saved().stream().anyMatch(saved -> isLater(saved, group, id)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isLater(DataGroupImage other, DataGroupImage group, PartitionId id) {
        return other.has(id)
                && DataGroupImage.newest(List.of(group, other), id)
                        .filter(newest -> newest.group() != group.group())
                        .isPresent();
    }

    /** Whether a data group has a partition now. */
    boolean isApplied(PartitionId id) {
        return groups.values().stream().anyMatch(group -> group.image().has(id));
    }

    /** Whether a restart would expect a partition's log. */
    boolean isSaved(PartitionId id) {
        return groups.values().stream()
                .flatMap(group -> group.saved().stream())
                .anyMatch(state -> state.has(id) && !state.partition(id).released());
    }

    /** The absence of a claim. */
    LogClaims.None none(LogClaims.Listing listing, int epoch, int history) {
        return new LogClaims.None(listing, clusterId.hashCode(), epoch, history);
    }
}
