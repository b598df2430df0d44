package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method backup.find. */
public final class BackupFind {

    private BackupFind() {}

    @Doc("The records to look for in the continuous backup.")
    public record Request(
            @Doc("Offsets that a recovery discards.") List<Offsets> offsets,

            @Doc("Whether to use the last restore point before the latest recovery, and to add what that recovery"
                    + " has discarded. Otherwise the newest one is used, which needs no quorum.")
            boolean recovered) {}

    @Doc("Consecutive offsets of a partition.")
    public record Offsets(
            @Doc("The topic's name.") String topic,
            @Doc("The partition's number.") int partition,
            @Doc("The first offset.") long start,

            @Doc("The end offset, exclusive; absent for all later ones.") @Nullable
            Long end) {}

    @Doc("What a restore point has of the records that a recovery discards.")
    public record Reply(
            @Doc("Where the backup is; empty if the node has no backup.url.")
            String url,

            @Doc("The time of the restore point, in ms since the epoch.")
            long timeMs,

            @Doc("The options that a restore needs besides --to.")
            List<String> options,

            @Doc("The topics of which it has such records.") List<Topic> topics) {

        /** The reply of a node without a backup. */
        public static final Reply NONE = new Reply("", 0, List.of(), List.of());
    }

    @Doc("A topic in a restore point.")
    public record Topic(
            @Doc("Its name.") String name,
            @Doc("The number of offsets that were found.") long offsets,

            @Doc("Whether the store lists all objects of the topic with their sizes.")
            boolean complete) {}
}
