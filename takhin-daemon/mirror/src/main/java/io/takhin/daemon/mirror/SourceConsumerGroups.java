package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.mirror.ConsumerGroupResult.State;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Finds the consumer groups of a source whose offsets a mirror copies, and those that the source hides. */
final class SourceConsumerGroups {

    private static final int NAME_CHARS_MAX = 1000;
    private static final String HIDDEN = "the source hides it, so its offsets here may be outdated; give the mirror's"
            + " user the permission Describe on it, or exclude it with takhin mirror alter --groups";

    private SourceConsumerGroups() {}

    /** A consumer group of the source, with its coordinator. */
    record SourceGroup(HostPort coordinator, ListedGroup listed) {

        String name() {
            return listed.groupId();
        }
    }

    /** The matching consumer groups by name. If some may be missing, the reason is reported to {@code failures}. */
    static SortedMap<String, SourceGroup> list(
            SourceCluster source, SourceLayout layout, String expression, Consumer<String> failures, Notes notes) {
        var groups = new TreeMap<String, SourceGroup>();
        var pattern = pattern(expression);
        if (!expression.isEmpty() && layout.lacksCoordinator()) {
            failures.accept("a partition of " + TopicNames.CONSUMER_OFFSETS
                    + " has no leader at the source, so the offsets of its consumer groups can't be read");
        }
        var brokers = expression.isEmpty() ? List.<HostPort>of() : layout.brokers();
        for (var broker : brokers) {
            try {
                var response = source.call(broker, new ListGroupsRequestData(), 4, ListGroupsResponseData.class);
                SourceConnection.require(response.errorCode(), "the list of consumer groups");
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
    static List<ConsumerGroupResult> hidden(
            MirrorPorts ports,
            Mirror mirror,
            SourceCluster source,
            Set<String> listed,
            Set<String> promoting,
            BooleanSupplier yields)
            throws IOException {
        var topics = ports.backend().metadata().topicsOf(mirror).stream()
                .map(TopicState::name)
                .collect(Collectors.toSet());
        if (topics.isEmpty() || mirror.settings().groups().isEmpty()) {
            return List.of();
        }
        var pattern = pattern(mirror.settings().groups());
        var states = new TreeMap<String, State>();
        for (var group : MirrorPorts.done(ports.groups().list(MirrorPorts.TIMEOUT))) {
            var name = group.name();
            if (!group.joined()
                    && !listed.contains(name)
                    && pattern.matcher(name).matches()
                    && !yields.getAsBoolean()) {
                var read = topicsHere(ports, name).filter(topics::contains).toList();
                if (!read.isEmpty()) {
                    boolean related = promoting.isEmpty() || read.stream().anyMatch(promoting::contains);
                    states.put(name, related ? State.FAILED : State.LOCAL);
                }
            }
        }
        return SourcePermissions.hiddenGroups(source, List.copyOf(states.keySet())).stream()
                .map(name -> new ConsumerGroupResult(name, states.getOrDefault(name, State.FAILED), HIDDEN))
                .toList();
    }

    /** The topic of each offset that a consumer group has in this cluster. */
    static Stream<String> topicsHere(MirrorPorts ports, String group) throws IOException {
        return ports.offsets(group).keySet().stream().map(ConsumerGroupAdmin.NamedPartition::topic);
    }

    /** Compiles an expression whose dot also matches line breaks, which the name of a consumer group may contain. */
    private static Pattern pattern(String expression) {
        return Pattern.compile(expression, Pattern.DOTALL);
    }
}
