package io.takhin.cli.backup;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** {@code backup list}: which clusters, times and topics can be restored. */
public final class BackupListCommand implements Command {

    private static final Option<Boolean> TOPICS = Option.flag("--topics", "list the topics of a cluster");

    private static final Table<Cluster> CLUSTERS = new Table<Cluster>()
            .left("CLUSTER", Cluster::clusterId)
            .left("FROM", cluster -> time(cluster.fromMs()))
            .left("TO", cluster -> time(cluster.toMs()))
            .right("TOPICS", cluster -> cluster.topics().size())
            .right("SIZE", cluster -> Text.bytes(cluster.bytes()));

    private static final Table<Topic> OF_TOPICS = new Table<Topic>()
            .left("TOPIC", Topic::name)
            .right("PARTITIONS", Topic::partitions)
            .right("SIZE", topic -> Text.bytes(topic.bytes()))
            .left("LAST STORED", topic -> time(topic.storedMs()))
            .wideLeft("ID", Topic::id);

    private static final View<Result> VIEW = View.table(Result::clusters, Cluster::clusterId, CLUSTERS);

    private static final View<Result> TOPICS_VIEW =
            View.table(result -> result.clusters().getFirst().topics(), Topic::name, OF_TOPICS);

    @Doc("The backups at a URL.")
    public record Result(@Doc("One for each cluster.") List<Cluster> clusters) {}

    @Doc("The backup of a cluster.")
    public record Cluster(
            @Doc("The cluster's id.") String clusterId,

            @Doc("The oldest time to which it can be restored, in ms since the epoch; 0 if there is none.")
            long fromMs,

            @Doc("The newest time to which everything is stored, in ms since the epoch; 0 if the first copy is not"
                    + " complete.")
            long toMs,

            @Doc("The size of the records in bytes.") long bytes,
            @Doc("Its topics with records, by name.") List<Topic> topics) {}

    @Doc("A topic in a backup.")
    public record Topic(
            @Doc("Its name.") String name,
            @Doc("Its id.") String id,
            @Doc("The number of partitions with records.") int partitions,
            @Doc("The size of the records in bytes.") long bytes,

            @Doc("When records were last stored, in ms since the epoch.")
            long storedMs) {}

    @Override
    public Description description() {
        return Description.of("backup list", "list the clusters, times and topics of a backup")
                .details("A cluster can be restored to any time between FROM and TO. Topics that were deleted are"
                        + " listed as long as a restore can need them.")
                .arguments(BackupSource.URL)
                .options(TOPICS, BackupSource.CLUSTER, BackupSource.KEY_FILE)
                .exits(ExitCode.NOT_FOUND, ExitCode.BAD_DATA)
                .example("takhin backup list s3://backups/takhin", "list the clusters")
                .example("takhin backup list s3://backups/takhin --topics", "list the topics of the only cluster")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var clusters = new ArrayList<Cluster>();
        if (invocation.get(TOPICS) || invocation.get(BackupSource.CLUSTER).isPresent()) {
            try (var source = BackupSource.open(invocation)) {
                clusters.add(describe(source.backup()));
            }
        } else {
            var secret = BackupSource.secret(invocation);
            try (var store = BackupSource.store(invocation)) {
                for (var id : store.directories("")) {
                    clusters.add(describe(new BackupStore(store, id, secret)));
                }
            }
            if (clusters.isEmpty()) {
                throw TakhinException.of(ErrorCode.NOT_FOUND, "there is no backup at this URL");
            }
        }
        invocation.print(invocation.get(TOPICS) ? TOPICS_VIEW : VIEW, new Result(clusters));
    }

    private static Cluster describe(BackupStore backup) throws IOException {
        var found = new HashMap<TopicId, Topic>();
        backup.partitions(Optional.empty(), (partition, stored) -> {
            var objects = stored.histories().values().stream()
                    .flatMap(history -> history.entrySet().stream())
                    .toList();
            long bytes = objects.stream()
                    .mapToLong(object -> object.getValue().bytes())
                    .sum();
            long storedMs = objects.stream()
                    .mapToLong(object -> object.getKey().toMs())
                    .max()
                    .orElse(0);
            found.merge(
                    partition.topicId(),
                    new Topic("", partition.topicId().toString(), 1, bytes, storedMs),
                    (one, other) -> new Topic(
                            "",
                            one.id(),
                            one.partitions() + other.partitions(),
                            one.bytes() + other.bytes(),
                            Math.max(one.storedMs(), other.storedMs())));
        });
        var times = backup.metadataTimes();
        var names = names(backup, times, found);
        var topics = found.values().stream()
                .map(topic -> new Topic(
                        names.getOrDefault(topic.id(), topic.id()),
                        topic.id(),
                        topic.partitions(),
                        topic.bytes(),
                        topic.storedMs()))
                .sorted(Comparator.comparing(Topic::name))
                .toList();
        long fromMs = times.isEmpty() ? 0 : times.getFirst();
        return new Cluster(
                backup.clusterId(),
                fromMs,
                BackupStore.newest(backup.progress())
                        .map(newestMs -> Math.max(fromMs, newestMs))
                        .orElse(0L),
                topics.stream().mapToLong(Topic::bytes).sum(),
                topics);
    }

    /** The names by id. Those of deleted topics are in older metadata. */
    private static Map<String, String> names(BackupStore backup, List<Long> times, Map<TopicId, Topic> topics)
            throws IOException {
        var names = new TreeMap<String, String>();
        for (var time : times.reversed()) {
            if (names.size() == topics.size()) {
                break;
            }
            backup.metadata(time).cluster().topics().stream()
                    .filter(topic -> topics.containsKey(TopicId.parse(topic.id())))
                    .forEach(topic -> names.putIfAbsent(topic.id(), topic.name()));
        }
        return names;
    }

    private static String time(long ms) {
        return ms == 0 ? "-" : Text.time(ms);
    }
}
