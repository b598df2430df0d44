package io.takhin.daemon.kafka.fetch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;

/** Extracts the partitions from a Fetch request in order. For duplicates, the last entry counts. */
final class RequestedPartitions {

    private RequestedPartitions() {}

    static List<RequestedPartition> requested(FetchRequestData data) {
        var positions = new LinkedHashMap<FetchKey, FetchPosition>();
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                var key = new FetchKey(topic.topicId(), topic.topic(), partition.partition());
                positions.put(key, FetchPosition.of(partition));
            }
        }
        var requested = new ArrayList<RequestedPartition>(positions.size());
        positions.forEach((key, position) -> requested.add(new RequestedPartition(key, position)));
        return requested;
    }

    static List<FetchKey> forgotten(FetchRequestData data) {
        return data.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new FetchKey(topic.topicId(), topic.topic(), partition)))
                .toList();
    }
}
