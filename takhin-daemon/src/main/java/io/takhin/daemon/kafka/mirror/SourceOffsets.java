package io.takhin.daemon.kafka.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/**
 * Makes the committed offsets in mirrored topics follow those at the source. Used by one thread at a time.
 *
 * <p>An offset is never beyond the end of the copy, and has no leader epoch. A consumer group is left alone if it has
 * ever had a member here, or if somebody else has changed an offset that was written for it. The latter is known only
 * to the node that wrote it, so after a change of the metadata leader an offset is first moved only forward. A group
 * that has neither members nor offsets here is deleted, as its coordinator would do later, and then follows again. That
 * is the state of a former source whose outdated topics were deleted.
 *
 * <p>Consumer groups are handled in batches by several lanes, each with a thread and connections of its own. A lane
 * reads a batch from the source, and then updates its groups here concurrently, so that their commits share fsyncs.
 */
final class SourceOffsets {

    private static final int NAME_CHARS_MAX = 1000;
    private static final String JOINED = "it has had members here, so its offsets no longer follow";
    private static final String ACTIVE = "it still has members at the source";
    private static final String HIDDEN = "the source hides it, so its offsets here may be outdated; give the mirror's"
            + " user the permission Describe on it, or exclude it with takhin mirror alter --groups";
    private static final int LANES_MAX = 8;
    private static final int GROUPS_PER_BATCH = 25;

    /** What was last written or found equal, by consumer group. */
    private final Map<String, Map<PartitionId, Long>> written = new ConcurrentHashMap<>();

    private final MirrorPorts ports;
    private final List<SourceCluster> lanes;

    /** A consumer group of the source, with its coordinator. */
    record SourceGroup(HostPort coordinator, ListedGroup listed) {}

    /**
     * The result for a consumer group.
     *
     * @param problem why it could repeat or skip records if it started here now, null if it would not
     * @param state how serious the problem is
     */
    record Result(String name, State state, @Nullable String problem) {}

    /** The state of a consumer group's offsets. */
    enum State {
        /** They have followed as far as the records are copied. */
        FOLLOWED,
        /** They are left alone. */
        LOCAL,
        /** They are left alone, although some are missing here or older than at the source. */
        BEHIND,
        /** They could not be read or written. */
        FAILED
    }

    SourceOffsets(Mirror mirror, MirrorPorts ports) {
        this.ports = ports;
        this.lanes = Stream.generate(() -> new SourceCluster(mirror, ports.memory()))
                .limit(LANES_MAX)
                .toList();
    }

    /** Makes the requests to the source fail, now and later. Thread-safe. */
    void abort() {
        lanes.forEach(SourceCluster::abort);
    }

    /** The matching consumer groups by name. If some may be missing, the reason is reported to {@code failures}. */
    static SortedMap<String, SourceGroup> list(
            SourceCluster source, SourceLayout layout, String expression, Consumer<String> failures, Notes notes) {
        var groups = new TreeMap<String, SourceGroup>();
        var pattern = Pattern.compile(expression);
        if (!expression.isEmpty() && layout.lacksCoordinator()) {
            failures.accept("a partition of " + TopicNames.CONSUMER_OFFSETS
                    + " has no leader at the source, so the offsets of its consumer groups can't be read");
        }
        var brokers = expression.isEmpty() ? List.<HostPort>of() : layout.brokers();
        for (var broker : brokers) {
            try {
                var response = source.call(broker, new ListGroupsRequestData(), 4, ListGroupsResponseData.class);
                SourceCluster.require(response.errorCode(), "the list of consumer groups");
                for (var group : response.groups()) {
                    if (group.groupId().length() > NAME_CHARS_MAX) {
                        notes.add("the offsets of a group with more than " + NAME_CHARS_MAX
                                + " characters in its name do not follow");
                    } else if (pattern.matcher(group.groupId()).matches()
                            && group.protocolType().equals("share")) {
                        notes.add("the state of share group " + group.groupId() + " does not follow");
                    } else if (pattern.matcher(group.groupId()).matches()) {
                        groups.put(group.groupId(), new SourceGroup(broker, group));
                    }
                }
            } catch (IOException e) {
                failures.accept(Notes.line(e));
            }
        }
        if (!brokers.isEmpty() && groups.isEmpty() && SourcePermissions.hidesSomeGroups(source)) {
            notes.add("the source shows no matching consumer group, but may hide some: their offsets follow only if"
                    + " the mirror's user has the permission Describe on them");
        }
        return groups;
    }

    /**
     * The results for consumer groups that the source no longer lists because it hides them. They are recognized by
     * having offsets in mirrored topics here without having had members.
     */
    List<Result> hidden(
            Mirror mirror, SourceCluster source, Set<String> listed, Set<String> promoting, BooleanSupplier yields)
            throws IOException {
        var topics = mirror.topics(ports.backend().metadata()).stream()
                .map(TopicState::name)
                .collect(Collectors.toSet());
        if (topics.isEmpty() || mirror.settings().groups().isEmpty()) {
            return List.of();
        }
        var pattern = Pattern.compile(mirror.settings().groups());
        var states = new TreeMap<String, State>();
        for (var group : MirrorPorts.done(ports.groups().list(MirrorPorts.TIMEOUT))) {
            var name = group.name();
            if (!group.joined()
                    && !listed.contains(name)
                    && pattern.matcher(name).matches()
                    && !yields.getAsBoolean()) {
                var read = MirrorPorts.done(ports.groups().offsets(name, MirrorPorts.TIMEOUT)).stream()
                        .map(offset -> offset.partition().topic())
                        .filter(topics::contains)
                        .toList();
                if (!read.isEmpty()) {
                    boolean related = promoting.isEmpty() || read.stream().anyMatch(promoting::contains);
                    states.put(name, related ? State.FAILED : State.LOCAL);
                }
            }
        }
        return SourcePermissions.hiddenGroups(source, List.copyOf(states.keySet())).stream()
                .map(name -> new Result(name, states.getOrDefault(name, State.FAILED), HIDDEN))
                .toList();
    }

    /**
     * Copies the offsets in some topics; returns a result for each consumer group that has any, or may have, by name.
     *
     * @param hiddenTopics the mirrored topics that the source hides, together with the offsets in them
     * @param promoting the topics that are about to be promoted, if any. A consumer group that does not read them may
     *     write them, so its offsets are copied too. It has a result only if they differ afterwards, and that never
     *     prevents the promotion
     * @param yields whether to leave out the remaining groups
     */
    List<Result> copy(
            Mirror mirror,
            SourceLayout layout,
            SortedMap<String, SourceGroup> groups,
            Set<String> hiddenTopics,
            Set<String> promoting,
            BooleanSupplier yields)
            throws IOException {
        written.keySet().retainAll(groups.keySet());
        var topics = mirror.topics(ports.backend().metadata()).stream()
                .filter(layout::hasSourceOf)
                .collect(Collectors.toMap(TopicState::name, topic -> topic));
        if (groups.isEmpty() || (topics.isEmpty() && mirror.promoted().isEmpty())) {
            return List.of();
        }
        var joined = MirrorPorts.done(ports.groups().list(MirrorPorts.TIMEOUT)).stream()
                .filter(ConsumerGroupAdmin.Group::joined)
                .collect(Collectors.toMap(ConsumerGroupAdmin.Group::name, group -> group, (a, _) -> a));
        var detached = mirror.topics(ports.backend().metadata()).stream()
                .filter(copy -> hiddenTopics.contains(copy.name())
                        || (layout.topics().containsKey(copy.name()) && !layout.hasSourceOf(copy)))
                .map(TopicState::name)
                .collect(Collectors.toSet());
        var round =
                new Round(mirror, mirror.stopped(), topics, detached, promoting, joined, new CopyBounds(ports, layout));
        var batches =
                groups.values().stream().collect(Collectors.groupingBy(SourceGroup::coordinator)).values().stream()
                        .flatMap(own -> own.stream().gather(Gatherers.windowFixed(GROUPS_PER_BATCH)))
                        .toList();
        var queue = new ConcurrentLinkedQueue<>(batches);
        var results = new ConcurrentSkipListMap<String, Result>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var source : lanes.subList(0, Math.min(batches.size(), LANES_MAX))) {
                threads.execute(() -> {
                    source.skipSilentBrokers();
                    for (List<SourceGroup> batch; (batch = queue.poll()) != null && !yields.getAsBoolean(); ) {
                        copy(round, source, batch, result -> results.put(result.name, result));
                    }
                });
            }
        }
        return List.copyOf(results.values());
    }

    /**
     * One run.
     *
     * @param detached the mirrored topics that the source hides, or whose name another topic has there now
     * @param joined the groups that have had members here, by name
     */
    private record Round(
            Mirror mirror,
            Set<PartitionId> stopped,
            Map<String, TopicState> topics,
            Set<String> detached,
            Set<String> promoting,
            Map<String, ConsumerGroupAdmin.Group> joined,
            CopyBounds bounds) {}

    /** One consumer group in a run. It is used by its lane first, and then by the thread that updates it here. */
    private static final class Update {
        private final String name;
        private final boolean idle;

        /** The offsets to commit. */
        private final Map<PartitionId, Committed> wanted = new HashMap<>();

        /** The offsets in topics that were promoted, which are only compared. */
        private final Map<NamedPartition, Long> promoted = new HashMap<>();

        /** Whether it is known not to read the topics of a promotion. */
        private boolean unrelated;

        /** Why it would not continue here where it is at the source, even with the wanted offsets. */
        private @Nullable String difference;

        Update(ListedGroup listed) {
            this.name = listed.groupId();
            this.idle = isIdle(listed.groupState());
        }

        Result failed(Exception failure) {
            return new Result(name, unrelated ? State.LOCAL : State.FAILED, Notes.line(failure));
        }
    }

    private void copy(Round round, SourceCluster source, List<SourceGroup> batch, Consumer<Result> results) {
        var coordinator = batch.getFirst().coordinator;
        var fetched = OffsetFetches.batch(
                source,
                coordinator,
                batch.stream().map(group -> group.listed.groupId()).toList());
        source.release();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var group : batch) {
                var update = new Update(group.listed);
                try {
                    read(round, source, coordinator, fetched.get(update.name), update);
                    threads.execute(() -> attempt(round, update).ifPresent(results));
                } catch (IOException | RuntimeException e) {
                    results.accept(update.failed(e));
                } finally {
                    source.release();
                }
            }
        }
    }

    private Optional<Result> attempt(Round round, Update update) {
        try {
            var result = write(round, update);
            if (!update.unrelated) {
                return result;
            }
            return result.map(found -> found.state == State.BEHIND ? found.problem : update.difference)
                    .map(problem -> new Result(update.name, State.LOCAL, problem));
        } catch (IOException | RuntimeException e) {
            return Optional.of(update.failed(e));
        }
    }

    private Optional<Result> write(Round round, Update update) throws IOException {
        var name = update.name;
        var wanted = update.wanted;
        if (wanted.isEmpty() && update.promoted.isEmpty() && update.difference == null) {
            return Optional.empty();
        }
        var known = round.joined.get(name);
        // A share group has state without having committed offsets.
        if (known != null && known.protocol().equalsIgnoreCase(ConsumerGroupAdmin.SHARE)) {
            return Optional.of(new Result(name, State.LOCAL, JOINED));
        }
        var here = new HashMap<NamedPartition, Committed>();
        // Without any consumer group, there is no coordinator to call.
        if (ports.backend().metadata().topic(TopicNames.CONSUMER_OFFSETS).isPresent()) {
            MirrorPorts.done(ports.groups().offsets(name, MirrorPorts.TIMEOUT))
                    .forEach(offset -> here.put(offset.partition(), offset));
        }
        boolean moved = known != null && (!isIdle(known.state()) || !here.isEmpty() || wanted.isEmpty());
        if (moved) {
            // It continues from its own offsets, so it does not matter where those of the source would lead.
            update.difference = null;
        }
        update.promoted.forEach((partition, offset) -> {
            var local = here.get(partition);
            if (local == null || local.offset() < offset) {
                update.difference = "it has advanced to offset " + offset + " in " + text(partition)
                        + " at the source since that topic was promoted; set that offset here with takhin group seek";
            }
        });
        if (moved && wanted.isEmpty()) {
            return Optional.ofNullable(update.difference).map(problem -> new Result(name, State.FOLLOWED, problem));
        }
        if (moved) {
            return leftAlone(round, update, JOINED, here);
        }
        if (known != null) {
            MirrorPorts.done(ports.groups().delete(name, MirrorPorts.TIMEOUT));
        }
        var problem = update.difference;
        for (var partition : here.keySet()) {
            var copy = round.topics.get(partition.topic());
            if (problem == null && round.detached.contains(partition.topic())) {
                problem = notCopied(partition.topic());
            } else if (problem == null
                    && copy != null
                    && (round.promoting.isEmpty() || round.promoting.contains(copy.name()))
                    && !wanted.containsKey(copy.partition(partition.partition()))) {
                problem = "it has an offset in " + text(partition)
                        + " here, but none at the source; to follow again, delete the group here";
            }
        }
        var last = written.computeIfAbsent(name, _ -> new HashMap<>());
        var changes = new HashMap<PartitionId, Committed>();
        for (var entry : wanted.entrySet()) {
            var local = here.get(entry.getValue().partition());
            var before = last.get(entry.getKey());
            if (entry.getValue().equals(local)) {
                last.put(entry.getKey(), entry.getValue().offset());
            } else if (local == null
                    || (before == null ? local.offset() <= entry.getValue().offset() : local.offset() == before)) {
                changes.put(entry.getKey(), entry.getValue());
            } else {
                return leftAlone(
                        round,
                        update,
                        "its offset in " + text(local.partition()) + " is " + local.offset() + " here and "
                                + entry.getValue().offset()
                                + " at the source, and may have been committed here; to follow again, delete"
                                + " the group here",
                        here);
            }
        }
        commit(round.mirror, name, changes, last);
        return Optional.of(new Result(name, State.FOLLOWED, problem != null || update.idle ? problem : ACTIVE));
    }

    private static String text(NamedPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    private static boolean isIdle(String state) {
        return state.equals("Empty") || state.equals("Dead");
    }

    private static String notCopied(String topic) {
        return "it reads topic " + topic + ", which is not being copied";
    }

    /**
     * The result for a consumer group whose offsets do not follow. In a promotion, one that has moved here has none.
     * One that is ahead here without running may only have been tried here, and would then skip records.
     */
    private static Optional<Result> leftAlone(
            Round round, Update update, String reason, Map<NamedPartition, Committed> here) {
        var name = update.name;
        String ahead = null;
        for (var there : update.wanted.values()) {
            var local = here.get(there.partition());
            if (local == null) {
                return Optional.of(new Result(
                        name, State.BEHIND, reason + "; it has no offset in " + text(there.partition()) + " here"));
            }
            if (local.offset() < there.offset()) {
                return Optional.of(
                        new Result(name, State.BEHIND, reason + "; it would read " + between(local, there) + " again"));
            }
            if (local.offset() > there.offset()) {
                ahead = reason + "; it would skip " + between(there, local) + ", unless it has processed them here";
            }
        }
        if (round.promoting.isEmpty()) {
            return Optional.of(new Result(name, State.LOCAL, reason));
        }
        var known = round.joined.get(name);
        if (update.difference == null && (known == null || isIdle(known.state()))) {
            update.difference = ahead;
        }
        return Optional.ofNullable(update.difference != null || update.idle ? update.difference : ACTIVE)
                .map(problem -> new Result(name, State.LOCAL, problem));
    }

    private static String between(Committed from, Committed to) {
        return "offsets " + from.offset() + " to " + (to.offset() - 1) + " of " + text(from.partition());
    }

    private void commit(Mirror mirror, String name, Map<PartitionId, Committed> changes, Map<PartitionId, Long> last)
            throws IOException {
        var image = ports.backend().metadata();
        changes.keySet()
                .removeIf(id -> image.topic(id.topicId())
                        .filter(topic -> topic.isMirroredBy(mirror.name()))
                        .isEmpty());
        if (!changes.isEmpty()) {
            // The outcome may be unknown.
            last.keySet().removeAll(changes.keySet());
            MirrorPorts.done(ports.groups().commit(name, List.copyOf(changes.values()), MirrorPorts.TIMEOUT));
            changes.forEach((id, offset) -> last.put(id, offset.offset()));
        }
    }

    /** Fills an update from the offsets at the source, which are requested unless a batch has returned them. */
    private void read(
            Round round,
            SourceCluster source,
            HostPort coordinator,
            @Nullable List<OffsetFetches.Offset> batched,
            Update update)
            throws IOException {
        var offsets = batched == null ? OffsetFetches.single(source, coordinator, update.name, true) : batched;
        update.unrelated = !round.promoting.isEmpty()
                && offsets.stream().noneMatch(offset -> round.promoting.contains(offset.topic()));
        if (offsets.stream().anyMatch(OffsetFetches.Offset::isUnstable)) {
            update.difference = "it has offsets in an open transaction";
            offsets = OffsetFetches.single(source, coordinator, update.name, false);
        }
        for (var offset : offsets) {
            var partition = new NamedPartition(offset.topic(), offset.partition());
            var copy = round.topics.get(offset.topic());
            if (copy != null) {
                SourceCluster.require(offset.errorCode(), "its offsets");
                if (offset.offset() >= 0 && offset.partition() >= 0) {
                    want(round, source, copy, new Committed(partition, offset.offset(), offset.metadata()), update);
                }
            } else if (offset.offset() > 0
                    && round.mirror.promoted().contains(offset.topic())
                    && ports.backend().metadata().topic(offset.topic()).isPresent()) {
                update.promoted.put(partition, offset.offset());
            } else if (offset.offset() >= 0
                    && (round.detached.contains(offset.topic()) || isLeftOut(round.mirror, offset.topic()))) {
                update.difference = notCopied(offset.topic());
            }
        }
    }

    private static void want(Round round, SourceCluster source, TopicState copy, Committed there, Update update)
            throws IOException {
        var partition = there.partition();
        var id = copy.partition(partition.partition());
        if (id.partition() >= copy.partitionCount() || round.stopped.contains(id)) {
            update.difference = text(partition) + " is not being copied";
            return;
        }
        long end = round.bounds.end(id, there.offset());
        if (there.offset() > end) {
            update.difference =
                    "its offset in " + text(partition) + " is " + there.offset() + ", but the copy ends at " + end;
        } else if (there.offset() < end) {
            long start = round.bounds.start(id);
            long next = there.offset() < start
                    ? Math.max(there.offset(), round.bounds.sourceStart(source, partition))
                    : start;
            if (next < start) {
                update.difference = "it would skip offsets " + next + " to " + (start - 1) + " of " + text(partition)
                        + ", which retention has deleted here but not at the source; let it read them there";
            }
        }
        update.wanted.put(id, new Committed(partition, Math.min(there.offset(), end), there.metadata()));
    }

    /** Whether a topic matches, but another one has its name here, or its copy does not exist yet. */
    private boolean isLeftOut(Mirror mirror, String topic) {
        return !mirror.promoted().contains(topic)
                && Pattern.matches(mirror.settings().topics(), topic)
                && ports.backend()
                        .metadata()
                        .topic(topic)
                        .filter(copy -> copy.isMirroredBy(mirror.name()))
                        .isEmpty();
    }
}
