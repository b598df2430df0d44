package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.time.Duration;

/** Section {@code backup}. */
@Doc("Continuous backups in an object store. The same on all nodes of a cluster.")
public record BackupConfig(
        @Setting("")
        @Doc("Where to store records and metadata: s3://BUCKET/PREFIX?region=REGION&endpoint=https://minio:9000 or"
                + " file:///srv/backup, a directory that all nodes share. Empty for no backup. S3 credentials are"
                + " those of AWS's tools: environment variables, web identity, profiles in ~/.aws or the machine's"
                + " role.")
        String url,

        @Setting("")
        @Doc("File with the key that encrypts the backup, readable only by its owner (chmod 600): 64 hexadecimal"
                + " digits, as from openssl rand -hex 32. Without this key the backup can't be read."
                + " Another key begins a new full copy; earlier restore points need the earlier key. Empty for none.")
        String keyFile,

        @Setting(value = "1m", min = "1s", max = "1d")
        @Doc("The time between restore points: what a disaster can lose. Each partition with new records costs"
                + " a request.")
        Duration interval,

        @Setting(value = "7d", min = "1h", max = "36500d")
        @Doc("How far back restore points are kept. What only older ones need is deleted.")
        Duration retention,

        @Setting(value = "0B", min = "0B")
        @Doc("Maximum bandwidth of each node for the backup, in bytes per second; 0B for no limit.")
        DataSize bytesPerSecond,

        @Setting("false")
        @Doc("Whether retention waits for the backup even while a disk is short of space, so that it can become full."
                + " Otherwise it waits only until health reports storage-low.")
        boolean keepUntilStored) {}
