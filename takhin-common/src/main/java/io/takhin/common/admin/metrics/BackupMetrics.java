package io.takhin.common.admin.metrics;

import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

@Doc("A node's part in the cluster's continuous backup.")
public record BackupMetrics(
        @Doc("Where it is stored.") String url,
        @Doc("Whether the node has a key to encrypt it.") boolean encrypted,

        @Doc("The time of the newest restore point, in ms since the epoch; 0 if there is none.")
        long untilMs,

        @Doc("The estimated size of the records that the next restore point still waits for, in bytes.")
        long pendingBytes,

        @Doc("Bytes that this node has stored since its start.")
        long storedBytes,

        @Doc("Bytes stored per second in the last minute.") long bytesPerSecond,
        @Doc("Requests to the store since the start.") long requests,
        @Doc("Those that failed.") long errors,

        @Doc("Why the backup does not work on this node; absent without a problem.") @Nullable
        String problem,

        @Doc("The restore points, as the metadata leader last reported them.")
        BackupProgress progress) {

    /** A copy with the given progress. */
    public BackupMetrics with(BackupProgress other) {
        return new BackupMetrics(
                url, encrypted, untilMs, pendingBytes, storedBytes, bytesPerSecond, requests, errors, problem, other);
    }
}
