package io.takhin.cli.serve;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The topic that a restore command creates and writes to.
 *
 * @param exact writes the records with their offsets; empty if they get new ones from {@code anew}
 */
record RestoreTarget(Optional<OffsetRestore> exact, NewOffsetsRestore anew) {

    static final Option<Optional<String>> AS =
            Option.value("--as", "NAME", "the name of the new topic (default: the same)", Values::topic);
    static final Option<Boolean> NEW_OFFSETS =
            Option.flag("--new-offsets", "write only the committed records, from offset 0 on, like a producer");

    /** Disables retention, which could delete old records as soon as they are restored. */
    private static final Map<String, String> KEPT = Map.of("retention.ms", "-1", "retention.bytes", "-1");

    /** Checks that the topic can be created with these configs and without retention limits; changes nothing. */
    static RestoreTarget of(
            Invocation invocation,
            AdminClient client,
            TopicDefinition saved,
            Map<String, String> configs,
            Function<PartitionId, StoredPartition> offsets) {
        var name = invocation.get(AS).orElse(saved.name());
        var kept = new HashMap<>(configs);
        kept.putAll(KEPT);
        var exact = Optional.of(new OffsetRestore(invocation, client, offsets, saved, name))
                .filter(_ -> keepsOffsets(invocation, client));
        var anew = new NewOffsetsRestore(invocation, client, name, saved.partitions(), kept);
        try {
            exact.ifPresentOrElse(restore -> restore.begin(kept, true), anew::check);
        } catch (TakhinException e) {
            throw e.error().code() == ErrorCode.CONFLICT
                    ? e.withHint("choose another name with --as, or delete it first")
                    : e;
        }
        return new RestoreTarget(exact, anew);
    }

    String name() {
        return anew.name();
    }

    /** Examines batches during the first of the two passes over the saved records. */
    void survey(BackupInput.Batches batches) {
        exact.ifPresent(restore -> restore.survey(batches));
    }

    private static boolean keepsOffsets(Invocation invocation, AdminClient client) {
        if (invocation.get(NEW_OFFSETS)) {
            return false;
        }
        boolean consensus = client.call(
                        AdminMethods.CLUSTER_INFO,
                        new ClusterInfo.Request(),
                        invocation.globals().timeoutOrDefault())
                .consensus();
        if (!consensus) {
            invocation.warn("a standalone node assigns new offsets, and consumer groups don't get theirs back");
        }
        return consensus;
    }
}
