package io.takhin.daemon.kafka.fetch;

import org.apache.kafka.common.Uuid;

/**
 * A partition as named in a request.
 *
 * @param topicId the topic id; zero before version 13
 * @param name the topic name; empty from version 13 on
 */
record FetchKey(Uuid topicId, String name, int partition) {

    boolean sameTopic(FetchKey other) {
        return topicId.equals(other.topicId) && name.equals(other.name);
    }
}
