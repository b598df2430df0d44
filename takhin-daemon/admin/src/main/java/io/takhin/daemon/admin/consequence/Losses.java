package io.takhin.daemon.admin.consequence;

import io.takhin.common.admin.Consequence;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.config.Amounts;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import io.takhin.daemon.port.group.ConsumerPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Counts the records that a change deletes, and those of them that consumer groups have not read. Counts are numbers of
 * offsets, so they include the gaps that compaction and transactions leave. Used once, by the thread of a request.
 */
final class Losses {
    private static final int NAMED_MAX = 5;

    private static final Duration GROUPS_TIMEOUT = Duration.ofSeconds(3);

    private final Call call;

    /** The records that are deleted, by topic name. */
    private final SortedMap<String, Long> records = new TreeMap<>();

    private final Map<NamedPartition, Offsets.Range> ranges = new HashMap<>();

    Losses(Call call) {
        this.call = call;
    }

    /** Adds the deletion of some offsets of a partition. */
    void add(String topic, int partition, long start, long end) {
        if (start < end) {
            records.merge(topic, end - start, Long::sum);
            ranges.put(new NamedPartition(topic, partition), new Offsets.Range(start, end));
        }
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Their deletion, as a sentence with their number and topics between two parts. */
    Consequence deletion(String before, String after) {
        return new Consequence(Consequence.Kind.DELETES_RECORDS, before + text() + after, total());
    }

    private long total() {
        return records.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Such as "up to 500 records of topic orders". */
    String text() {
        return "up to " + Amounts.count(total(), "record") + " of " + topics(records.keySet(), call);
    }

    /** Such as "topic orders" or "3 topics (a, b, c)", without the names that the sender may not see. */
    static String topics(Collection<String> names, Call call) {
        var shown = names.stream().filter(call.topics()::shows).limit(NAMED_MAX).toList();
        if (names.size() == 1 && shown.size() == 1) {
            return "topic " + shown.getFirst();
        }
        return Amounts.count(names.size(), "topic")
                + (shown.isEmpty()
                        ? ""
                        : " (" + String.join(", ", shown) + (shown.size() < names.size() ? ", ...)" : ")"));
    }

    /**
     * The consumer groups that will miss records, as far as their coordinators answer soon.
     *
     * @param needsOriginals whether a group has dead letters without the keys and values of their records
     */
    List<Consequence> ofConsumers(Consequences.Readers readers, Predicate<String> needsOriginals) {
        List<ConsumerGroupLag.Reply> groups;
        try {
            groups = isEmpty() ? List.of() : readers.of(List.copyOf(records.keySet()), call.briefly(GROUPS_TIMEOUT));
        } catch (TakhinException e) {
            return List.of(missing("it is unknown whether all consumer groups have read these records"));
        }
        var unread = new TreeMap<String, Long>();
        groups.forEach(group -> count(group, unread));
        var found = new ArrayList<Consequence>();
        unread.entrySet().stream()
                .filter(group -> call.topics().shows(ResourceType.GROUP, group.getKey()))
                .limit(NAMED_MAX)
                .forEach(group -> found.add(missing("consumer group " + group.getKey() + " has not read "
                        + group.getValue() + " of these records")));
        if (found.size() < unread.size()) {
            found.add(missing("some of these records are unread in "
                    + Amounts.count(unread.size() - found.size(), "other consumer group")));
        }
        groups.stream()
                .filter(group -> !group.partitions().isEmpty())
                .map(ConsumerGroupLag.Reply::name)
                .filter(group -> call.topics().shows(ResourceType.GROUP, group) && needsOriginals.test(group))
                .limit(NAMED_MAX)
                .forEach(group -> found.add(missing("the dead letters of share group " + group
                        + " have no keys and values, so redrive can't send back any of these records")));
        return found;
    }

    private void count(ConsumerGroupLag.Reply group, Map<String, Long> unread) {
        for (var partition : group.partitions()) {
            var deleted = ranges.get(new NamedPartition(partition.topic(), partition.partition()));
            if (deleted != null) {
                var position = new ConsumerPosition(partition.committed(), null, null).within(partition.end());
                long count = Math.min(partition.lag(), deleted.end() - position.firstUnread(deleted.start()));
                if (count > 0) {
                    unread.merge(group.name(), count, Long::sum);
                }
            }
        }
    }

    private static Consequence missing(String message) {
        return new Consequence(Consequence.Kind.MOVES_CONSUMERS, message);
    }
}
