package io.takhin.daemon.admin.consequence;

import io.takhin.common.admin.Consequence;
import io.takhin.common.admin.Consequence.Kind;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.config.Amounts;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.core.metadata.DeadLetterTopics;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.Isolation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Judges the changes of topics and consumer groups, for requests that are known to be valid. What can't be looked up
 * within some seconds is reported as a possible loss, and does not prevent the change.
 */
public record Consequences(Partitions backend, Readers readers, InstantSource clock) {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    /** Measures the lag of all consumer groups in some topics. */
    @FunctionalInterface
    public interface Readers {
        /** Throws a {@link TakhinException} if a lag is unknown. */
        List<ConsumerGroupLag.Reply> of(List<String> topics, Call call);
    }

    /**
     * A topic whose configs change.
     *
     * @param before the configs that apply to it now: its own ones over the cluster's defaults
     * @param after those that will apply
     */
    public record Reconfigured(TopicState topic, Map<String, String> before, Map<String, String> after) {

        /** A change of a topic's own configs, of the defaults, or of both. */
        public static Reconfigured of(
                TopicState topic,
                Map<String, String> defaults,
                Map<String, String> newDefaults,
                Map<String, String> own) {
            var before = new HashMap<>(defaults);
            before.putAll(topic.configs());
            var after = new HashMap<>(newDefaults);
            after.putAll(own);
            return new Reconfigured(topic, before, after);
        }
    }

    /** Of the configs of a topic or of defaults, as the user has written them. */
    public static List<Consequence> ofSettings(Map<String, String> written) {
        return Surprises.ofConfigs(written);
    }

    /**
     * Of configs that the user has written for a topic; {@code isChosen} says whether the request has named the factor.
     */
    public static List<Consequence> ofSettings(TopicState topic, boolean isChosen, Map<String, String> written) {
        return Stream.concat(
                        Surprises.ofConfigs(written).stream(),
                        Surprises.ofReplicas(topic.name(), topic.replicationFactor(), isChosen, written).stream())
                .toList();
    }

    /** Of a new replication factor, for a topic whose partitions have up to {@code before} replicas. */
    public static List<Consequence> ofReplicas(String topic, int before, int after) {
        var found = new ArrayList<Consequence>();
        if (after < before) {
            found.add(new Consequence(
                    Kind.REMOVES_REPLICAS,
                    "this deletes " + (before - after) + " of the " + before + " replicas of topic " + topic
                            + (after == 1 ? "; the loss of one disk then loses records" : "")));
        }
        found.addAll(Surprises.ofReplicas(topic, after, true, Map.of()));
        return found;
    }

    /** A retention, and those of its limits that are lowered. */
    private record Shortening(Retention earlier, Retention limits) {}

    /** Of shorter retention and of compaction. */
    public List<Consequence> ofConfigs(List<Reconfigured> topics, Call call) {
        var found = new ArrayList<Consequence>();
        var byLimits = new LinkedHashMap<Shortening, List<TopicState>>();
        for (var each : topics) {
            DeadLetterTopics.obstacle(each.after())
                    .filter(obstacle ->
                            !DeadLetterTopics.obstacle(each.before()).equals(Optional.of(obstacle)))
                    .ifPresent(obstacle -> found.addAll(ofLostDeadLetterTopic(each.topic(), "if it " + obstacle)));
            var earlier = Retention.of(each.before());
            var lowered = Retention.of(each.after()).below(earlier);
            if (!lowered.isUnlimited()) {
                byLimits.computeIfAbsent(new Shortening(earlier, lowered), _ -> new ArrayList<>())
                        .add(each.topic());
            }
        }
        var brief = call.briefly(LOOKUP_TIMEOUT);
        byLimits.forEach((limits, affected) -> {
            try {
                found.addAll(ofRetention(limits, affected, brief, call));
            } catch (TakhinException e) {
                found.add(uncounted(affected, e, call));
            }
        });
        return found;
    }

    private List<Consequence> ofRetention(Shortening change, List<TopicState> topics, Call brief, Call call) {
        var found = new ArrayList<Consequence>();
        var stored = before(topics, OffsetSpec.END, brief, call);
        if (stored.isEmpty()) {
            return found;
        }
        var limits = change.limits;
        if (limits.ms() != Retention.UNLIMITED) {
            var cause = goes("retention.ms", change.earlier.ms(), limits.ms(), Amounts::time);
            var cut = new OffsetSpec(OffsetSpec.Kind.TIME, Math.max(0, clock.millis() - limits.ms()));
            found.addAll(of(before(topics, cut, brief, call), cause, " can be deleted at once", call));
            found.addAll(of(
                    between(topics, cut, OffsetSpec.END, brief, call),
                    cause,
                    " can be deleted earlier than before, when they are " + Amounts.time(limits.ms()) + " old",
                    call));
        }
        if (limits.bytes() != Retention.UNLIMITED) {
            var cause = goes("retention.bytes", change.earlier.bytes(), limits.bytes(), Amounts::bytes);
            surplus(limits.bytes(), topics, brief, call)
                    .ifPresent(text -> found.add(deletes(cause + text + " can be deleted at once")));
            found.add(stored.deletion(cause, " can be deleted earlier than before, while their partition is larger"));
        }
        if (limits.compactionLagMs() != Retention.UNLIMITED) {
            found.add(stored.deletion(
                    "compaction keeps only the newest record of each key among ",
                    ", and deletes records without a key"));
        }
        return found;
    }

    private static String goes(String config, long earlier, long now, LongFunction<String> unit) {
        return config + " goes from " + (earlier == Retention.UNLIMITED ? "unlimited" : unit.apply(earlier)) + " to "
                + unit.apply(now) + ", so ";
    }

    /** Describes the bytes of these topics' partitions beyond a limit; empty if there are none. */
    private Optional<String> surplus(long limit, List<TopicState> topics, Call brief, Call call) {
        var bytes = new TreeMap<String, Long>();
        for (var topic : topics) {
            for (var status : topic.partitions().map(backend::fetchStatus).toList()) {
                long surplus = brief.read(status).sizeBytes() - limit;
                if (surplus > 0) {
                    bytes.merge(topic.name(), surplus, Long::sum);
                }
            }
        }
        long total = bytes.values().stream().mapToLong(Long::longValue).sum();
        return total == 0
                ? Optional.empty()
                : Optional.of("up to " + Amounts.bytes(total) + " of the oldest records of "
                        + Losses.topics(bytes.keySet(), call));
    }

    /** Of deleting topics. */
    public List<Consequence> ofDeletion(List<TopicState> topics, Call call) {
        var found = new ArrayList<Consequence>();
        try {
            found.addAll(of(before(topics, OffsetSpec.END, call.briefly(LOOKUP_TIMEOUT), call), call));
        } catch (TakhinException e) {
            found.add(uncounted(topics, e, call));
        }
        for (var topic : topics) {
            found.addAll(ofLostDeadLetterTopic(topic, "without it"));
            var state = switch (topic.name()) {
                case TopicNames.CONSUMER_OFFSETS -> "the offsets of ALL consumer groups";
                case TopicNames.SHARE_GROUP_STATE -> "the acknowledgements of ALL share groups";
                case TopicNames.TRANSACTION_STATE -> "the state of ALL transactions";
                default -> "";
            };
            if (!state.isEmpty()) {
                found.add(deletes("this deletes " + state));
            }
        }
        return found;
    }

    private List<Consequence> ofLostDeadLetterTopic(TopicState topic, String condition) {
        long groups = DeadLetterTopics.byGroup(backend.metadata().control()).values().stream()
                .filter(topic.name()::equals)
                .count();
        return groups == 0
                ? List.of()
                : List.of(deletes("topic " + topic.name() + " is the dead-letter topic of "
                        + Amounts.count(groups, "share group") + ", whose failed records are dropped " + condition));
    }

    /** Of new start offsets. */
    public List<Consequence> ofTrim(String topic, List<TopicTrim.Trimmed> partitions, Call call) {
        var losses = new Losses(call);
        partitions.forEach(each -> losses.add(topic, each.partition(), each.before(), each.after()));
        return of(losses, call);
    }

    /** Of further partitions. */
    public List<Consequence> ofMorePartitions(TopicState topic, Call call) {
        boolean isEmpty;
        try {
            isEmpty = before(List.of(topic), OffsetSpec.END, call.briefly(LOOKUP_TIMEOUT), call)
                    .isEmpty();
        } catch (TakhinException e) {
            isEmpty = false;
        }
        return isEmpty
                ? List.of()
                : List.of(new Consequence(
                        Kind.MOVES_CONSUMERS,
                        "most keys of topic " + topic.name() + " get another partition, so consumers may see new"
                                + " records of a key before its stored ones"));
    }

    /** Of new committed offsets that skip so many unread ones. */
    public static List<Consequence> ofSeek(String group, long skipped) {
        return skipped == 0
                ? List.of()
                : List.of(new Consequence(
                        Kind.MOVES_CONSUMERS,
                        "consumer group " + group + " skips " + Amounts.count(skipped, "unread record")));
    }

    /** Of deleting the offsets of a consumer group, in which it has this lag; -1 if that is unknown. */
    public static Consequence ofDeletedOffsets(String group, boolean share, long lag) {
        return new Consequence(
                Kind.MOVES_CONSUMERS,
                "if consumers of group " + group + " return, their " + (share ? "share." : "")
                        + "auto.offset.reset decides: with earliest they read"
                        + " everything again, with latest they skip "
                        + (lag > 0
                                ? Amounts.count(lag, "unread record") + " and "
                                : lag < 0 ? "an unknown number of unread records and " : "")
                        + "what is written until then");
    }

    private List<Consequence> of(Losses losses, Call call) {
        return of(losses, "this deletes ", "", call);
    }

    private List<Consequence> of(Losses losses, String before, String after, Call call) {
        var found = new ArrayList<Consequence>();
        if (!losses.isEmpty()) {
            found.add(losses.deletion(before, after));
            found.addAll(losses.ofConsumers(readers, group -> needsOriginals(group, call)));
        }
        return found;
    }

    /** Whether a share group may have dead letters that only refer to their records. */
    private boolean needsOriginals(String group, Call call) {
        var image = backend.metadata();
        var letters = Optional.ofNullable(
                        DeadLetterTopics.byGroup(image.control()).get(group))
                .flatMap(image::topic);
        try {
            return letters.isPresent()
                    && !DeadLetterTopics.hasCopies(image.control(), group)
                    && !before(List.of(letters.get()), OffsetSpec.END, call.briefly(LOOKUP_TIMEOUT), call)
                            .isEmpty();
        } catch (TakhinException e) {
            return true;
        }
    }

    /** The records of these topics before an offset. */
    private Losses before(List<TopicState> topics, OffsetSpec end, Call brief, Call call) {
        return between(topics, OffsetSpec.START, end, brief, call);
    }

    private Losses between(List<TopicState> topics, OffsetSpec start, OffsetSpec end, Call brief, Call call) {
        var losses = new Losses(call);
        var offsets = new Offsets(backend);
        for (var topic : topics) {
            var partitions = topic.partitions().toList();
            var ranges = offsets.ranges(partitions, Isolation.READ_UNCOMMITTED, brief);
            var starts = offsets.resolve(partitions, ranges, start, brief);
            var ends = offsets.resolve(partitions, ranges, end, brief);
            for (int i = 0; i < partitions.size(); i++) {
                losses.add(topic.name(), i, starts.get(i), ends.get(i));
            }
            if (brief.left().isZero()) {
                throw TakhinException.of(ErrorCode.DEADLINE, "timed out while counting them");
            }
        }
        return losses;
    }

    private static Consequence uncounted(List<TopicState> topics, TakhinException cause, Call call) {
        var names = topics.stream().map(TopicState::name).toList();
        return deletes("this may delete records of " + Losses.topics(names, call) + "; their number is unknown"
                + (names.stream().allMatch(call.topics()::shows)
                        ? ": " + cause.error().message()
                        : ""));
    }

    private static Consequence deletes(String message) {
        return new Consequence(Kind.DELETES_RECORDS, message);
    }
}
