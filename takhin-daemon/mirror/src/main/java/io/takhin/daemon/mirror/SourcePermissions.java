package io.takhin.daemon.mirror;

import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds what a source hides from the mirror's user. Lists of topics, consumer groups and committed offsets leave that
 * out without an error, so only a request by name distinguishes it from what was deleted.
 */
final class SourcePermissions {

    private static final int GROUPS_PER_REQUEST = 500;

    private SourcePermissions() {}

    /**
     * The names of the copies whose source topics are missing from the full layout because the mirror's user may not
     * describe them.
     */
    static Set<String> hiddenTopics(SourceCluster source, SourceLayout layout, List<TopicState> copies)
            throws IOException {
        var missing = copies.stream()
                .map(TopicState::name)
                .filter(name -> !layout.topics().containsKey(name))
                .toList();
        if (missing.isEmpty()) {
            return Set.of();
        }
        var errors = source.layout(missing).errors();
        return missing.stream()
                .filter(name -> errors.get(name) == Errors.TOPIC_AUTHORIZATION_FAILED)
                .collect(Collectors.toSet());
    }

    /**
     * The consumer groups in {@code groups} that the mirror's user may not describe. Any broker checks that permission,
     * even if the group does not exist.
     */
    static List<String> hiddenGroups(SourceCluster source, List<String> groups) throws IOException {
        var hidden = new ArrayList<String>();
        for (var batch : groups.stream()
                .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
                .toList()) {
            var request = new DescribeGroupsRequestData().setGroups(batch);
            var refused =
                    source.call(source.answering(), request, 5, DescribeGroupsResponseData.class).groups().stream()
                            .filter(group -> group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code())
                            .map(DescribeGroupsResponseData.DescribedGroup::groupId)
                            .collect(Collectors.toSet());
            batch.stream().filter(refused::contains).forEach(hidden::add);
        }
        return hidden;
    }

    /** Whether the mirror's user is known to lack the permission to describe some consumer groups. */
    static boolean hidesSomeGroups(SourceCluster source) {
        try {
            return !hiddenGroups(source, List.of("takhin-mirror")).isEmpty();
        } catch (IOException e) {
            // A service that speaks Kafka's protocol may lack this request.
            return false;
        }
    }
}
