package io.takhin.cli.serve;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSummary;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.SavedBatches;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.kafka.group.RestoredPositions;
import io.takhin.daemon.kafka.txn.RestoredTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Restores a topic with its offsets and the positions of its consumer groups. Used by the command's thread. */
final class OffsetRestore {

    private static final int POSITIONS_PER_REQUEST = 100;
    private static final Duration BACKOFF = Duration.ofMillis(200);
    private static final Set<String> WITHOUT_MEMBERS = Set.of("Empty", "Dead");

    private final Invocation invocation;
    private final AdminClient client;
    private final Duration timeout;

    private final TopicDefinition saved;
    private final String name;
    private final RestoredTopic topic;
    private final RestoredPositions positions;

    /** Restores a saved topic under a name. */
    OffsetRestore(
            Invocation invocation,
            AdminClient client,
            Function<PartitionId, StoredPartition> offsets,
            TopicDefinition saved,
            String name) {
        this.invocation = invocation;
        this.client = client;
        this.timeout = invocation.globals().timeoutOrDefault();

        this.saved = saved;
        this.name = name;
        this.topic = new RestoredTopic(saved, offsets);
        this.positions = new RestoredPositions(saved);
    }

    /**
     * The {@code __consumer_offsets} topic, if consumer group offsets are to be restored. Empty if the topic is
     * restored under another name, which the consumer groups don't read.
     */
    List<TopicDefinition> groupTopic(RestorePoint point) {
        return point.metadata().topic(TopicNames.CONSUMER_OFFSETS).filter(_ -> name.equals(saved.name())).stream()
                .toList();
    }

    /**
     * Examines batches during the first pass, before {@link #run}. They belong to the transaction state topic, to
     * {@link #groupTopic} or to the restored topic.
     */
    void survey(BackupInput.Batches read) {
        if (!read.topic().equals(TopicNames.CONSUMER_OFFSETS)) {
            topic.survey(read);
        }
        positions.survey(read);
    }

    /** Creates the topic, or in a dry run checks that it can be created; returns its id. */
    String begin(Map<String, String> configs, boolean dryRun) {
        return client.call(
                        AdminMethods.RESTORE_BEGIN,
                        new TopicRestore.Begin(name, saved.partitions(), configs, dryRun),
                        timeout)
                .topicId();
    }

    /** Reads the positions of the consumer groups, after {@link #survey} and before {@link #run}. */
    void readPositions(BackupReader reader, RestorePoint point, boolean skipsDamage) throws IOException {
        try (var input = new BackupInput(reader, point, groupTopic(point), skipsDamage)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                positions.add(read.get());
            }
        }
    }

    /**
     * Refuses if a consumer group with a saved position has members. They would start to read as soon as the topic
     * exists, from where their {@code auto.offset.reset} says, so a warning at the end would come too late.
     */
    void requireStoppedGroups() {
        var saved = positions.groups().keySet();
        if (saved.isEmpty()) {
            return;
        }
        var running = client.call(AdminMethods.GROUP_LIST, new ConsumerGroupList.Request(), timeout).groups().stream()
                .filter(group -> saved.contains(group.name()) && !WITHOUT_MEMBERS.contains(group.state()))
                .map(ConsumerGroupSummary::name)
                .toList();
        if (!running.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "consumer groups with members can't get their offsets back, and would repeat or skip"
                                    + " records of topic " + name + ": " + String.join(", ", running))
                    .withHint("stop their consumers until the restore has finished, or add --force");
        }
    }

    /** Restores everything, and returns the number of records. */
    long run(SavedBatches input, Map<String, String> configs, long bytesTotal) throws IOException {
        var id = begin(configs, false);
        try {
            long records = write(id, input, bytesTotal);
            commit(id);
            client.call(AdminMethods.RESTORE_END, new TopicRestore.End(id, false), timeout);
            return records;
        } catch (TakhinException e) {
            throw new TakhinException(
                    e.error()
                            .withApplied(Applied.YES)
                            .withHint("topic " + name + " is incomplete: delete it, and run the command again"),
                    e);
        }
    }

    private long write(String id, SavedBatches input, long bytesTotal) throws IOException {
        var bar = new ProgressBar(invocation);
        var open = new ProduceOpen(name, true, null, id);
        try (var target = new RestoreAppends(listener -> client.produce(open, listener, timeout), timeout, BACKOFF)) {
            long bytes = 0;
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                bytes += read.get().batches().remaining();
                topic.copy(read.get(), target);
                bar.atBytes("restored", bytes, bytesTotal);
            }
            return topic.finish(target, invocation.console().clock().millis());
        } finally {
            bar.clear();
        }
    }

    private void commit(String id) {
        if (positions.unreadable() > 0) {
            invocation.warn(Text.count(positions.unreadable(), "record")
                    + " of consumer groups can't be read, so their offsets may be older");
        }
        positions.groups().forEach((group, all) -> {
            try {
                for (int at = 0; at < all.size(); at += POSITIONS_PER_REQUEST) {
                    var some = all.subList(at, Math.min(all.size(), at + POSITIONS_PER_REQUEST));
                    client.call(
                            AdminMethods.RESTORE_OFFSETS, new TopicRestore.Offsets(group, id, some, false), timeout);
                }
                invocation.note("restored the offsets of group " + group);
            } catch (TakhinException e) {
                if (e.error().code() != ErrorCode.REFUSED) {
                    throw e;
                }
                invocation.warn(e.error().message()
                        + ", so its offsets are not restored; set them with takhin group seek: "
                        + all.stream()
                                .map(position -> "partition " + position.partition() + " at " + position.offset())
                                .collect(Collectors.joining(", ")));
            }
        });
    }
}
