package io.takhin.cli.top;

import io.takhin.cli.top.TopView.ConsumerLag;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Queries the lag of consumer groups. For those that fail or exceed the limit, it uses the nodes' last measurement. */
final class ConsumerLags {

    /** The maximum number of consumer groups to query, because each costs a request. */
    private static final int GROUPS_MAX = 50;

    private ConsumerLags() {}

    /** Adds the lags that the nodes have measured for the consumer groups that were not queried. */
    static List<ConsumerLag> completed(
            List<ConsumerLag> queried, List<io.takhin.common.admin.metrics.ConsumerLag> measuredLags) {
        var all = new ArrayList<>(queried);
        var known = queried.stream()
                .map(lag -> List.of(lag.group(), lag.topic()))
                .collect(Collectors.toCollection(HashSet::new));
        for (var measured : measuredLags) {
            if (known.add(List.of(measured.group(), measured.topic()))) {
                all.add(new ConsumerLag(measured.group(), measured.topic(), measured.records()));
            }
        }
        return all;
    }

    static List<ConsumerLag> query(AdminClient client, Duration timeout) {
        long endNs = System.nanoTime() + timeout.toNanos();
        var lags = new ArrayList<ConsumerLag>();
        try {
            var groups = client.call(AdminMethods.GROUP_LIST, new ConsumerGroupList.Request(), timeout)
                    .groups();
            for (var group : groups.subList(0, Math.min(GROUPS_MAX, groups.size()))) {
                var left = Duration.ofNanos(Math.max(1, endNs - System.nanoTime()));
                var reply = client.call(
                        AdminMethods.GROUP_LAG, new ConsumerGroupLag.Request(group.name(), List.of()), left);
                var byTopic = new TreeMap<String, Long>();
                reply.partitions().forEach(partition -> byTopic.merge(partition.topic(), partition.lag(), Long::sum));
                byTopic.forEach((topic, lag) -> lags.add(new ConsumerLag(group.name(), topic, lag)));
            }
        } catch (TakhinException e) {
            // The group was deleted, or its coordinator is being elected; the next reading includes it again.
            return lags;
        }
        return lags;
    }
}
