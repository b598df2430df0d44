package io.takhin.cli.serve;

import io.takhin.cli.backup.BackupSource;
import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.model.TopicNames;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code backup restore-topic}: copies a topic from a backup to a running cluster. */
public record BackupRestoreTopicCommand(Clients clients) implements Command {

    /** The default of topics.replicationFactor. */
    private static final int USUAL_REPLICAS = 3;

    private static final Argument<String> TOPIC =
            Argument.one("TOPIC", "the topic in the backup", Completes.TOPIC, Values::topic);

    private static final Option<Boolean> FORCE =
            Option.flag("--force", "restore even if consumer groups of the topic have members");
    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "verify the topic in the backup without changing anything");

    private static final View<Result> VIEW = View.line(
            Result::topic,
            result -> (result.dryRun() ? "would restore " : "restored ")
                    + (result.dryRun() ? Text.decimalBytes(result.bytes()) : Text.count(result.records(), "record"))
                    + " into topic " + result.topic() + ", as of " + Text.time(result.timeMs())
                    + (result.missing().isEmpty() ? "" : ", INCOMPLETE"));

    @Doc("The result for the topic.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The new topic.") String topic,

            @Doc("The time of the restore point, in ms since the epoch.")
            long timeMs,

            @Doc("The number of records; 0 in a dry run.") long records,

            @Doc("The size of the record batches in the backup, in bytes.")
            long bytes,

            @Doc("What --allow-incomplete has left out; empty if the restore is complete.")
            List<String> missing)
            implements ChangeReport.Always {}

    @Override
    public Description description() {
        return Description.of("backup restore-topic", "restore one topic into a running cluster")
                .details("Creates a topic with the partitions and configs that it had at a restore point, and writes"
                        + " its records with their keys, headers and timestamps, in order. Without --to, that is"
                        + " the last restore point that has a topic of this name. Records keep their offsets, and"
                        + " transactions that were open are ended as in a restore of the cluster. Without --as,"
                        + " consumer groups get their offsets in the topic back; share groups do not. Stop their"
                        + " consumers first: the command is refused while they have members, which would repeat"
                        + " or skip records.")
                .details("That needs the permission to alter the cluster. With --new-offsets, creating and writing the"
                        + " topic is enough. A standalone node always assigns new offsets.")
                .details("The new topic has no retention limits, which could delete the records at once. Set them when"
                        + " you have what you need: takhin topic alter NAME --config retention.ms=...")
                .details("The topic in the backup is verified before anything is changed. After an error, delete the"
                        + " new topic and run the command again.")
                .arguments(BackupSource.URL, TOPIC)
                .options(
                        RestoreTarget.AS,
                        BackupSource.TO,
                        BackupSource.CLUSTER,
                        BackupSource.TIMELINE,
                        BackupSource.KEY_FILE,
                        BackupSource.ALLOW_INCOMPLETE,
                        RestoreTarget.NEW_OFFSETS,
                        FORCE,
                        DRY_RUN)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.BAD_DATA)
                .example("takhin backup restore-topic s3://backups/takhin orders", "undo the deletion of a topic")
                .example(
                        "takhin backup restore-topic s3://backups/takhin orders --as orders-restored --to"
                                + " 2026-12-21T14:00:00Z",
                        "look at the records of that time")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        try (var source = new BackupSource(invocation);
                var client = clients.open(invocation.globals())) {
            var chosen = source.choose();
            var point = TopicRestorePoint.choose(
                    source, chosen, invocation.get(TOPIC), invocation.get(BackupSource.ALLOW_INCOMPLETE));
            var saved = point.metadata().topic(invocation.get(TOPIC)).orElseThrow();
            var target = RestoreTarget.of(
                    invocation, client, saved, TopicRestorePoint.configs(point, saved), point::partition);
            var name = target.name();
            var exact = target.exact();
            warnOfOmissions(source, point, saved, name);

            point.metadata()
                    .topic(TopicNames.SCHEMAS)
                    .filter(schemas -> !schemas.equals(saved) && !hasTopic(invocation, client, schemas))
                    .ifPresent(_ ->
                            source.warn("the backup has another schema registry than this cluster: if the records have"
                                    + " schema ids, these may mean other schemas here, or none; takhin schema"
                                    + " import --dry-run URL compares the two registries"));
            var read = new VerifiedTopic(saved);
            var topics = Stream.of(
                            point.metadata().topic(TopicNames.TRANSACTION_STATE).stream()
                                    .toList(),
                            exact.map(restore -> restore.groupTopic(point)).orElse(List.of()),
                            List.of(saved))
                    .flatMap(List::stream)
                    .toList();
            List<String> missing;
            try (var input = source.input(chosen, point, topics, Optional.of(saved))) {
                read.verify(invocation, input, point.recordBytes(List.of(saved)), target::survey);
                missing = source.leftOut(input);
            }
            if (exact.isPresent()) {
                exact.get().readPositions(chosen.reader(), point, !missing.isEmpty());
                if (!invocation.get(FORCE)) {
                    exact.get().requireStoppedGroups();
                }
            }
            // Warn, because the cluster is still running: the producers of these transactions have usually committed
            // them since the restore point.
            read.openTransactions()
                    .ifPresent(open -> source.warn(
                            "transactions that were open at the restore point are restored as aborted, even if their"
                                    + " producers have committed them since: " + open));
            long records = 0;
            if (!invocation.get(DRY_RUN)) {
                try (var input = new BackupInput(chosen.reader(), point, List.of(saved), !missing.isEmpty())) {
                    records = read.write(input, target);
                }
            }
            invocation.print(
                    VIEW,
                    new Result(invocation.get(DRY_RUN), name, point.key().timeMs(), records, read.bytes(), missing));
        }
    }

    /** Whether the cluster is known to have the same topic, not only one of its name. */
    private static boolean hasTopic(Invocation invocation, AdminClient client, TopicDefinition topic) {
        try {
            return client.call(
                            AdminMethods.TOPIC_DESCRIBE,
                            new TopicDescribe.Request(topic.name()),
                            invocation.globals().timeoutOrDefault())
                    .id()
                    .equals(topic.id());
        } catch (TakhinException e) {
            return false;
        }
    }

    private static void warnOfOmissions(BackupSource source, RestorePoint point, TopicDefinition saved, String name) {
        if (point.metadata().topic(TopicNames.SHARE_GROUP_STATE).isPresent()) {
            source.warn("share groups don't get their positions back, and would skip all restored records; before"
                    + " their members start, run: takhin group seek GROUP --share --to start --topic " + name);
        }
        if (saved.replicationFactor() > USUAL_REPLICAS) {
            source.warn(
                    "the topic gets the default replication factor; for the one that it had, run: takhin topic alter "
                            + name + " -r " + saved.replicationFactor());
        }
    }
}
