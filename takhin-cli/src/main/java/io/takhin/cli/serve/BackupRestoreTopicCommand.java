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
import io.takhin.cli.progress.ProgressBar;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.produce.TopicFill;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.kafka.txn.CommittedBatches;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** {@code backup restore-topic}: copies a topic from a backup to a running cluster. */
public record BackupRestoreTopicCommand(Clients clients) implements Command {

    private static final String TRANSACTION_STATE = "__transaction_state";

    private static final Argument<String> TOPIC =
            Argument.one("TOPIC", "the topic in the backup", Completes.TOPIC, Values::topic);
    private static final Option<Optional<String>> AS =
            Option.value("--as", "NAME", "the name of the new topic (default: the same)", Values::topic);
    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "verify the topic in the backup without changing anything");

    private static final View<Result> VIEW = View.line(
            Result::topic,
            result -> (result.dryRun() ? "would restore " : "restored ")
                    + (result.dryRun() ? Text.decimalBytes(result.bytes()) : Text.count(result.records(), "record"))
                    + " into topic " + result.topic() + ", as of " + Text.time(result.timeMs()));

    @Doc("The result for the topic.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The new topic.") String topic,

            @Doc("The time of the state, in ms since the epoch.")
            long timeMs,

            @Doc("The number of records; 0 in a dry run.") long records,

            @Doc("The size of the record batches in the backup, in bytes.")
            long bytes) {}

    @Override
    public Description description() {
        return Description.of("backup restore-topic", "restore one topic into a running cluster")
                .details("Creates a topic with the partitions and configs that it had at a time, and writes its records"
                        + " with their keys, headers and timestamps, in order. Records of transactions that were not"
                        + " committed are omitted. Offsets start at 0.")
                .details("The new topic has no retention limits, which could delete the records at once. Set them when"
                        + " you have what you need: takhin topic alter NAME --config retention.ms=...")
                .details("The topic in the backup is verified before anything is changed. After an error, delete the"
                        + " new topic and run the command again.")
                .arguments(BackupSource.URL, TOPIC)
                .options(AS, BackupSource.TO, BackupSource.CLUSTER, BackupSource.KEY_FILE, DRY_RUN)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.NO_LEADER, ExitCode.BAD_DATA)
                .example(
                        "takhin backup restore-topic s3://backups/takhin orders --as orders-restored --to"
                                + " 2026-12-21T14:00:00Z",
                        "look at the records of that time")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        try (var source = BackupSource.open(invocation);
                var client = clients.open(invocation.globals())) {
            var state = source.state(invocation);
            var saved = topic(state, invocation.get(TOPIC))
                    .orElseThrow(() -> TakhinException.of(
                                    ErrorCode.NOT_FOUND,
                                    "the backup has no topic " + invocation.get(TOPIC) + " at "
                                            + Text.time(state.timeMs()))
                            .withHint("list its topics with takhin backup list URL --topics"));
            var name = invocation.get(AS).orElse(saved.name());
            create(invocation, client, saved, name, true);
            var read = new Verified(saved);
            var coordinator = topic(state, TRANSACTION_STATE);
            if (coordinator.isPresent()) {
                read.add(invocation, source, state, coordinator.get());
            }
            read.add(invocation, source, state, saved);
            read.committed.end();
            long records = 0;
            if (!invocation.get(DRY_RUN)) {
                create(invocation, client, saved, name, false);
                try (var input = BackupInput.open(source.backup(), state.metadata(), saved, state.timeMs())) {
                    records = TopicFill.write(
                            invocation,
                            client,
                            name,
                            () -> read.next(input),
                            Codec.of(read.codec).orElse(Codec.NONE),
                            read.bytes);
                }
            }
            invocation.print(VIEW, new Result(invocation.get(DRY_RUN), name, state.timeMs(), records, read.bytes));
        }
    }

    private static Optional<TopicDefinition> topic(BackupSource.State state, String name) {
        return state.metadata().cluster().topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    private static void create(
            Invocation invocation, AdminClient client, TopicDefinition saved, String name, boolean dryRun) {
        var configs = new HashMap<>(saved.configs());
        configs.putAll(Map.of("retention.ms", "-1", "retention.bytes", "-1"));
        client.call(
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(name, saved.partitions(), 0, configs, false, false, dryRun),
                invocation.globals().timeoutOrDefault());
    }

    /** What the first of two passes over the topic finds. */
    private static final class Verified {

        private final CommittedBatches committed;
        private final String topic;
        private int codec;
        private long bytes;

        Verified(TopicDefinition saved) {
            this.topic = saved.name();
            this.committed = new CommittedBatches(topic);
        }

        void add(Invocation invocation, BackupSource source, BackupSource.State state, TopicDefinition definition)
                throws IOException {
            var bar = new ProgressBar(invocation);
            try (var input = BackupInput.open(source.backup(), state.metadata(), definition, state.timeMs())) {
                for (var read = input.next(); read.isPresent(); read = input.next()) {
                    var batches = read.get().batches();
                    committed.add(definition.name(), read.get().partition(), batches);
                    if (definition.name().equals(topic)) {
                        bytes += batches.remaining();
                        codec = batches.getShort(batches.position() + BatchFormat.ATTRIBUTES)
                                & BatchFormat.COMPRESSION_MASK;
                        bar.atBytes("verified", bytes, input.totalBytes());
                    }
                }
            }
            bar.clear();
        }

        /** The next batches without those of uncommitted transactions, which are removed in place. */
        Optional<Frame.Batches> next(BackupInput input) throws IOException {
            var read = input.next();
            if (read.isEmpty()) {
                return read;
            }
            var batches = read.get().batches();
            int end = batches.position();
            for (int at = batches.position(); at < batches.limit(); ) {
                int size = (int) BatchFormat.sizeAt(batches, at);
                if (committed.contains(read.get().partition(), batches, at)) {
                    batches.put(end, batches, at, size);
                    end += size;
                }
                at += size;
            }
            return Optional.of(new Frame.Batches(0, read.get().partition(), batches.limit(end)));
        }
    }
}
