package io.takhin.common.backup;

import io.takhin.common.json.Doc;

@Doc("Records that were lost between two restore points.")
public record Gap(
        @Doc("Their topic; empty if the cause is unknown.") String topic,

        @Doc("The time of the restore point before, in ms since the epoch.")
        long sinceMs,

        @Doc("The time of the restore point after, in ms since the epoch.")
        long untilMs,

        @Doc("The number of offsets that are known to be affected.")
        long records,

        @Doc("What happened to them.") Cause cause) {

    /** What happened to the records. A topic that was trimmed and then deleted has one gap. */
    public enum Cause {
        /** The records were trimmed or expired before any restore point contained them. */
        TRIMMED,

        /** The topic was deleted, and may have had records that no restore point has. */
        TOPIC_DELETED,

        /**
         * The previous restore point has the records, but the cluster has lost them in a rollback of its disks or a
         * recovery. A count of 0 means that it is unknown whether that restore point has any of them.
         */
        ROLLED_BACK,

        /** The previous restore point needs another key, so the cluster could not find out what was deleted since. */
        UNKNOWN
    }

    /**
     * Whether the trimmed records of a topic are of no interest. Kafka Streams deletes the records of its repartition
     * topics twice a minute, after it has processed them.
     */
    public static boolean isExpectedIn(String topic) {
        return topic.endsWith("-repartition");
    }
}
