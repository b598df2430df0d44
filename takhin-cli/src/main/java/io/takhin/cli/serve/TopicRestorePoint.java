package io.takhin.cli.serve;

import io.takhin.cli.backup.BackupSource;
import io.takhin.cli.output.Text;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.restore.DirectoryRestore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the restore point from which one topic is restored. */
final class TopicRestorePoint {

    private TopicRestorePoint() {}

    /** The restore point of --to, or the last one that has the topic. */
    static RestorePoint choose(BackupSource source, BackupSource.Chosen chosen, String name, boolean incomplete)
            throws IOException {
        var selected = BackupSource.read(chosen, BackupSource.key(chosen, incomplete));
        var present = completeTopic(selected, name);
        if (present.isPresent() && chosen.toMs().isPresent()) {
            return selected;
        }
        var readable = chosen.timeline().manifests().stream()
                .filter(key -> chosen.reader().canRead(key.copy()))
                .toList();
        if (present.isPresent()) {
            warnOfEarlier(source, chosen, readable, present.get());
            return selected;
        }
        var last = chosen.reader()
                .newest(
                        readable,
                        point -> (incomplete || point.key().complete())
                                && completeTopic(point, name).isPresent());
        if (last.isPresent() && chosen.toMs().isEmpty()) {
            source.requireLast(chosen, last.get(), "topic " + name);
            warnOfEarlier(
                    source, chosen, readable, last.get().metadata().topic(name).orElseThrow());
            return last.get();
        }
        if (last.isEmpty()) {
            source.warnOfOtherKeys(chosen);
        }
        throw TakhinException.of(
                        ErrorCode.NOT_FOUND,
                        "the restore point of " + Text.time(selected.key().timeMs())
                                + (selected.metadata().topic(name).isPresent()
                                        ? " has only an unfinished restore of topic "
                                        : " has no topic ")
                                + name)
                .withHint(last.map(point -> "the last one that has it: --to "
                                + Text.time(point.key().timeMs()))
                        .orElse("list the topics with takhin backup list URL --topics"));
    }

    /**
     * The topic with this name, unless a restore was still writing it. The continuous backup also stores the partial
     * topic of an interrupted restore, and the next run must not restore that.
     */
    private static Optional<TopicDefinition> completeTopic(RestorePoint point, String name) {
        return point.metadata()
                .topic(name)
                .filter(topic -> !point.metadata().isRestoring(name) && !NewOffsetsRestore.isUnfinished(topic));
    }

    /**
     * Warns if the backup has an earlier topic of the same name. Clients often recreate a deleted topic by using it,
     * and the operator then wants the earlier topic.
     */
    private static void warnOfEarlier(
            BackupSource source, BackupSource.Chosen chosen, List<ManifestKey> readable, TopicDefinition topic)
            throws IOException {
        var before =
                chosen.timeline().at(Optional.of(topic.createdAtMs()), false).filter(readable::contains);
        if (before.isPresent()) {
            chosen.reader()
                    .newest(
                            readable.subList(0, readable.indexOf(before.get()) + 1),
                            point -> point.key().complete()
                                    && completeTopic(point, topic.name())
                                            .filter(other -> !other.id().equals(topic.id()))
                                            .isPresent())
                    .ifPresent(earlier -> source.warn("this is the topic " + topic.name() + " that was created at "
                            + Text.time(topic.createdAtMs()) + "; an earlier one of that name is restored with --to "
                            + Text.time(earlier.key().timeMs())));
        }
    }

    /**
     * The configs that were in effect for the topic. They always include the cleanup policy, because the cluster's
     * current default could compact the records.
     */
    static Map<String, String> configs(RestorePoint point, TopicDefinition saved) {
        var configs = new HashMap<>(Map.of("cleanup.policy", "delete"));
        configs.putAll(DirectoryRestore.topicDefaults(point.metadata()));
        configs.putAll(saved.configs());
        return configs;
    }
}
