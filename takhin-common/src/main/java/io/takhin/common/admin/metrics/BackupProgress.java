package io.takhin.common.admin.metrics;

import io.takhin.common.backup.Gap;
import io.takhin.common.json.Doc;
import java.util.List;

@Doc("The restore points of a continuous backup. Times are in ms since the epoch, and 0 if there is none.")
public record BackupProgress(
        @Doc("The node that writes the manifests, which is the metadata leader; -1 if that is unknown.")
        int node,

        @Doc("The id of that writer, which also identifies the cluster's timeline; empty before it has begun.")
        String writer,

        @Doc("The id of its key, or plain without encryption; empty before it has begun.")
        String keyId,

        @Doc("The time of the newest restore point whose manifest is stored.")
        long restorePointMs,

        @Doc("The time since its cut began, in ms; -1 without a restore point.")
        long ageMs,

        @Doc("The estimated size of the records that the next restore point still waits for, in bytes.")
        long pendingBytes,

        @Doc("When the cluster last found every object of its newest restore point in the store.")
        long checkedMs,

        @Doc("When takhin backup verify --restore last succeeded with the current full copy.")
        long rehearsedMs,

        @Doc("The number of timelines that other clusters with the same id have written to the store.")
        int otherTimelines,

        @Doc("The most recent gaps within the retention time, the oldest first.")
        List<Gap> gaps) {

    /** Nothing is known. */
    public static final BackupProgress NONE = new BackupProgress(-1, "", "", 0, -1, 0, 0, 0, 0, List.of());

    /** Copies the list. */
    public BackupProgress {
        gaps = List.copyOf(gaps);
    }

    /** A copy in which the restore point is older by {@code elapsedMs}. */
    public BackupProgress after(long elapsedMs) {
        long age = ageMs < 0 ? ageMs : ageMs + elapsedMs;
        return new BackupProgress(
                node, writer, keyId, restorePointMs, age, pendingBytes, checkedMs, rehearsedMs, otherTimelines, gaps);
    }

    /** A copy with other gaps. */
    public BackupProgress with(List<Gap> visible) {
        return new BackupProgress(
                node,
                writer,
                keyId,
                restorePointMs,
                ageMs,
                pendingBytes,
                checkedMs,
                rehearsedMs,
                otherTimelines,
                visible);
    }
}
