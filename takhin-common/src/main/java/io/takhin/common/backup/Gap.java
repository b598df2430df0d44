package io.takhin.common.backup;

import io.takhin.common.json.Doc;

@Doc("Records of a topic that were deleted before any restore point had them.")
public record Gap(
        @Doc("The topic.") String topic,

        @Doc("The time of the last restore point before they were written, in ms since the epoch.")
        long sinceMs,

        @Doc("The time of the first restore point after they were deleted, in ms since the epoch.")
        long untilMs,

        @Doc("The number of offsets that are known to be affected.")
        long records,

        @Doc("Whether the topic itself was deleted, so that the number of its last records is unknown.")
        boolean topicDeleted) {

    /**
     * Whether the deleted records of a topic are of no interest. Kafka Streams deletes the records of its repartition
     * topics twice a minute, after it has processed them.
     */
    public static boolean isExpectedIn(String topic) {
        return topic.endsWith("-repartition");
    }
}
