package io.takhin.daemon.mirror;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.mirror.Application.Input;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One update of committed offsets: describes each {@link Application} for {@link Readiness}, and commits what that
 * decides, without leader epochs. Thread-safe.
 *
 * @param stopped the mirror's stopped partitions
 * @param topics the copies whose offsets follow, by name
 * @param presence of the consumer groups in this cluster, by name
 * @param written what was last committed or found equal, by consumer group; thread-safe
 */
record OffsetUpdate(
        MirrorPorts ports,
        Mirror mirror,
        Set<PartitionId> stopped,
        Map<String, TopicState> topics,
        Map<String, Application.Presence> presence,
        Readiness readiness,
        CopyBounds bounds,
        SchemaSamples samples,
        Map<String, WrittenOffsets> written) {

    /**
     * Classifies each partition that a consumer group reads by how the mirror treats it. The calling thread must own
     * the client.
     */
    List<Input> inputs(
            SourceCluster source, String group, Collection<Committed> offsets, Map<NamedPartition, Committed> covered)
            throws IOException {
        var inputs = new ArrayList<Input>();
        for (var there : offsets) {
            var partition = there.partition();
            var copy = topics.get(partition.topic());
            if (copy == null) {
                inputs.add(withoutCopy(there));
            } else if (partition.partition() >= copy.partitionCount() || stopped.contains(id(there))) {
                inputs.add(new Application.Uncopied(there));
            } else {
                long start = bounds.start(id(there));
                long end = bounds.end(id(there), Math.max(start, there.offset()));
                long next = there.offset() < start
                        ? Math.max(there.offset(), bounds.sourceStart(source, partition))
                        : there.offset();
                inputs.add(new Application.Copied(
                        there,
                        start,
                        end,
                        next,
                        covered.get(partition),
                        writtenFor(group).offset(id(there)),
                        samples.ofCopy(
                                        copy,
                                        partition.partition(),
                                        start,
                                        Math.max(
                                                end,
                                                ports.backend()
                                                        .replicatedState(id(there))
                                                        .map(PartitionState::endOffset)
                                                        .orElse(0L)))
                                .orElse(null)));
            }
        }
        return inputs;
    }

    private Input withoutCopy(Committed there) {
        var topic = there.partition().topic();
        if (mirror.promoted().contains(topic)) {
            return ports.backend().metadata().topic(topic).isPresent()
                    ? new Application.Promoted(there)
                    : new Application.Uncopied(there);
        }
        return readiness.detached().contains(topic)
                        || Pattern.matches(mirror.settings().topics(), topic)
                ? new Application.Uncopied(there)
                : new Application.Outside(there);
    }

    /**
     * Commits in this cluster the offsets of a consumer group that can be copied. Returns empty if there is nothing to
     * report.
     */
    Optional<ConsumerGroupResult> apply(String group, Application.Activity activity, List<Input> inputs)
            throws IOException {
        var app = ports.application(group, activity, inputs, presence);
        var verdict = readiness.decide(app);
        if (verdict.reset()) {
            MirrorPorts.done(ports.groups().delete(group, MirrorPorts.TIMEOUT));
        }
        commit(app, verdict.offsets());
        return verdict.result();
    }

    private void commit(Application app, List<Committed> offsets) throws IOException {
        var last = writtenFor(app.name());
        var image = ports.backend().metadata();
        long nowMs = System.currentTimeMillis();
        var changes = new HashMap<PartitionId, Committed>();
        for (var offset : offsets) {
            var id = id(offset);
            boolean lastChance =
                    readiness.promoting().contains(offset.partition().topic());
            boolean due = !offset.equals(app.here().get(offset.partition()))
                    || last.foundEqual(id, offset.offset(), lastChance, ports.offsetsRetention(), nowMs);
            if (due
                    && image.topic(id.topicId())
                            .filter(topic -> topic.isMirroredBy(mirror.name()))
                            .isPresent()) {
                changes.put(id, offset);
            }
        }
        if (!changes.isEmpty()) {
            // Forgets the previous offsets first, because the outcome of the commit may be unknown.
            last.forget(changes.keySet());
            MirrorPorts.done(ports.groups().commit(app.name(), List.copyOf(changes.values()), MirrorPorts.TIMEOUT));
            changes.forEach((id, offset) -> last.committed(id, offset.offset(), nowMs));
        }
    }

    private WrittenOffsets writtenFor(String group) {
        return written.computeIfAbsent(group, _ -> new WrittenOffsets());
    }

    private PartitionId id(Committed offset) {
        return Objects.requireNonNull(topics.get(offset.partition().topic()))
                .partition(offset.partition().partition());
    }
}
