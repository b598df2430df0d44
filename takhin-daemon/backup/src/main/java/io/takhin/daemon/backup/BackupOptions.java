package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupSecret;
import io.takhin.common.store.ObjectStore;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The options of a continuous backup.
 *
 * @param url the store's URL, which has no credentials
 * @param store the store; the backup closes it
 * @param secret reads the key of encrypted backups anew, because its file may be replaced; may throw
 * @param interval the time between restore points
 * @param retention the age of the oldest restore point that is kept
 * @param bytesPerSecond maximum bandwidth of the uploads of each node, 0 for no limit
 * @param origin describes this node to people who have to tell timelines apart
 */
public record BackupOptions(
        String url,
        ObjectStore store,
        Supplier<Optional<BackupSecret>> secret,
        Duration interval,
        Duration retention,
        long bytesPerSecond,
        String origin) {}
