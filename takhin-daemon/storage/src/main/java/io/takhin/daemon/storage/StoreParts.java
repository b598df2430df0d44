package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.digest.LogHasher;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.RecentReads;
import io.takhin.daemon.storage.log.Tail;
import io.takhin.daemon.storage.log.Trash;
import io.takhin.daemon.storage.validate.AppendValidator;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.utils.Time;

/**
 * What all logs of a store share.
 *
 * @param keepsTails whether the logs are the only copy of their newest records, see {@link Tail}
 */
record StoreParts(
        StorageOptions options,
        KafkaTopicConfigRules rules,
        AppendValidator validator,
        PartitionTable table,
        FateExecutor fates,
        OpenLogs open,
        SyncedOffsets synced,
        Trash trash,
        DamageReports damage,
        LogHasher hasher,
        RecentReads reads,
        BooleanSupplier keepsTails,
        Time time) {

    /** The directory that contains the directories of a topic's partitions. */
    Path directory(TopicState topic) {
        return options.directory().resolve(topic.id().toString());
    }

    /** A new handle of a partition's files. */
    LogFiles files(TopicState topic, PartitionId id) {
        return files(id, directory(topic).resolve(topic.name() + "-" + id.partition()));
    }

    /** A new handle of a partition's files in a directory. */
    LogFiles files(PartitionId id, Path directory) {
        return new LogFiles(id, directory, trash, found -> damage.report(id, found));
    }
}
