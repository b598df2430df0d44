package io.takhin.cli.backup;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.Timeline;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code backup list}: which clusters, restore points, topics and partitions a backup has. */
public final class BackupListCommand implements Command {

    private static final Option<Boolean> POINTS = Option.flag("--points", "list the restore points of a cluster");
    private static final Option<Boolean> TOPICS =
            Option.flag("--topics", "list the topics of a cluster, including deleted ones that can still be restored");
    private static final Option<Boolean> PARTITIONS =
            Option.flag("--partitions", "list the partitions of a restore point with their offsets");

    private static final Table<Cluster> CLUSTERS = new Table<Cluster>()
            .left("CLUSTER", Cluster::clusterId)
            .left("TIMELINE", Cluster::timeline)
            .left("FROM", cluster -> time(cluster.fromMs()))
            .left("TO", cluster -> time(cluster.toMs()))
            .right("POINTS", Cluster::points)
            .right("TOPICS", cluster -> cluster.topicCount() < 0 ? "?" : String.valueOf(cluster.topicCount()))
            .right("SIZE", cluster -> cluster.topicCount() < 0 ? "?" : Text.bytes(cluster.bytes()))
            .wideLeft("WRITTEN BY", Cluster::origin);

    private static final Table<Point> OF_POINTS = new Table<Point>()
            .left("TIME", point -> time(point.timeMs()))
            .right("SIZE", point -> point.bytes() < 0 ? "?" : Text.bytes(point.bytes()))
            .left("KEY", Point::keyId)
            .sentence("NOTE", Point::note);

    private static final Table<Topic> OF_TOPICS = new Table<Topic>()
            .left("TOPIC", Topic::name)
            .right("PARTITIONS", Topic::partitions)
            .right("SIZE", topic -> Text.bytes(topic.bytes()))
            .left("LAST RESTORE POINT", topic -> time(topic.lastMs()))
            .wideLeft("ID", Topic::id);

    private static final Table<Partition> OF_PARTITIONS = new Table<Partition>()
            .left("TOPIC", Partition::topic)
            .right("PARTITION", Partition::partition)
            .right("START", Partition::start)
            .right("END", Partition::end);

    @Doc("The backups at a URL.")
    public record Result(
            @Doc("One for each timeline of each cluster.") List<Cluster> clusters,

            @Doc("With --points, the restore points in the order in which they were made.")
            List<Point> points,

            @Doc("With --topics, the topics by name.") List<Topic> topics,
            @Doc("With --partitions, the partitions.") List<Partition> partitions) {}

    @Doc("A timeline in the backup of a cluster.")
    public record Cluster(
            @Doc("The cluster's id.") String clusterId,

            @Doc("The timeline's id; empty before the first manifest.")
            String timeline,

            @Doc("Where its newest writer ran.") String origin,

            @Doc("The time of the oldest restore point, in ms since the epoch; 0 if there is none.")
            long fromMs,

            @Doc("The time of the newest one.") long toMs,
            @Doc("The number of restore points.") int points,

            @Doc("The number of topics in the newest one; -1 if it can't be read.")
            int topicCount,

            @Doc("The size of its records, in bytes.") long bytes,

            @Doc("The most recent gaps between its restore points.")
            List<Gap> gaps) {}

    @Doc("A restore point.")
    public record Point(
            @Doc("Its time, in ms since the epoch.") long timeMs,

            @Doc("The size of its records, in bytes; -1 if it can't be read.")
            long bytes,

            @Doc("The id of its key, or plain.") String keyId,

            @Doc("Why it was made out of turn, which gaps precede it, or why it can't be read.")
            String note) {}

    @Doc("A topic in a backup.")
    public record Topic(
            @Doc("Its name.") String name,
            @Doc("Its id.") String id,
            @Doc("The number of partitions.") int partitions,
            @Doc("The size of its records, in bytes.") long bytes,

            @Doc("The time of the last restore point that has it, in ms since the epoch.")
            long lastMs) {}

    @Doc("A partition in a restore point.")
    public record Partition(
            @Doc("Its topic.") String topic,
            @Doc("Its number.") int partition,
            @Doc("The first offset.") long start,
            @Doc("The end offset.") long end) {}

    @Override
    public Description description() {
        return Description.of("backup list", "list the restore points and topics of a backup")
                .details("Reads the manifests, but no records: \"takhin backup verify\" checks that the objects which"
                        + " they name are there. Warns of gaps, which are records that were deleted before any restore"
                        + " point had them.")
                .arguments(BackupSource.URL)
                .options(
                        POINTS,
                        TOPICS,
                        PARTITIONS,
                        BackupSource.TO,
                        BackupSource.CLUSTER,
                        BackupSource.TIMELINE,
                        BackupSource.KEY_FILE)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.BAD_DATA)
                .example("takhin backup list s3://backups/takhin", "list the clusters")
                .example(
                        "takhin backup list s3://backups/takhin --points",
                        "list the restore points of the only cluster")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var details =
                Stream.of(POINTS, TOPICS, PARTITIONS).filter(invocation::get).toList();
        if (details.size() > 1) {
            throw TakhinException.of(ErrorCode.USAGE, "choose one of --points, --topics and --partitions");
        }
        try (var source = new BackupSource(invocation)) {
            if (details.isEmpty()
                    && invocation.get(BackupSource.TO).isEmpty()
                    && invocation.get(BackupSource.TIMELINE).isEmpty()) {
                var result = new Result(clusters(source), List.of(), List.of(), List.of());
                invocation.print(View.table(Result::clusters, Cluster::clusterId, CLUSTERS), result);
                return;
            }
            var chosen = source.choose();
            var key = BackupSource.key(chosen, false);
            var keys = chosen.timeline().manifests().stream()
                    .filter(each -> ManifestKey.ORDER.compare(each, key) <= 0)
                    .toList();
            var timeline = chosen.timeline();
            var result = new Result(
                    List.of(describe(
                            source,
                            chosen.reader(),
                            new Timeline(timeline.id(), timeline.origin(), timeline.writers(), keys))),
                    invocation.get(POINTS) ? points(chosen.reader(), keys) : List.of(),
                    invocation.get(TOPICS) ? topics(chosen.reader(), key, keys) : List.of(),
                    invocation.get(PARTITIONS) ? partitions(BackupSource.read(chosen, key)) : List.of());
            if (invocation.get(TOPICS)) {
                source.warnOfOtherKeys(chosen);
            }
            invocation.print(view(invocation), result);
        }
    }

    private static View<Result> view(Invocation invocation) {
        if (invocation.get(POINTS)) {
            return View.table(Result::points, point -> time(point.timeMs()), OF_POINTS);
        }
        if (invocation.get(TOPICS)) {
            return View.table(Result::topics, Topic::name, OF_TOPICS);
        }
        return invocation.get(PARTITIONS)
                ? View.table(Result::partitions, each -> each.topic() + "-" + each.partition(), OF_PARTITIONS)
                : View.table(Result::clusters, Cluster::clusterId, CLUSTERS);
    }

    private static List<Cluster> clusters(BackupSource source) throws IOException {
        var clusters = new ArrayList<Cluster>();
        for (var id : source.clusters()) {
            var reader = source.reader(id);
            var timelines = reader.catalog().timelines();
            for (var timeline : timelines.isEmpty() ? List.of(new Timeline("", "", Set.of(), List.of())) : timelines) {
                clusters.add(describe(source, reader, timeline));
            }
        }
        return clusters;
    }

    private static Cluster describe(BackupSource source, BackupReader reader, Timeline timeline) throws IOException {
        var id = reader.catalog().clusterId();
        var points = timeline.points();
        if (points.isEmpty()) {
            source.warn("cluster " + id + " has no restore point: its first copy is not complete");
            return new Cluster(id, timeline.id(), timeline.origin(), 0, 0, 0, -1, 0, List.of());
        }
        var key = points.getLast();
        var newest = Optional.<RestorePoint>empty();
        try {
            if (reader.canRead(key.copy())) {
                newest = Optional.of(reader.read(key));
            } else {
                source.warn(
                        "cluster " + id + " is encrypted with key " + key.copy().keyId() + ": --key-file shows more");
            }
        } catch (DamagedObjectException e) {
            source.warn("the newest restore point of cluster " + id + " can't be restored: " + e.getMessage());
        }
        var gaps = newest.stream()
                .flatMap(point -> point.gaps().stream())
                .filter(gap -> gap.untilMs() > points.getFirst().timeMs())
                .toList();
        gaps.forEach(gap -> source.warn("gap: " + text(gap)));
        return new Cluster(
                id,
                timeline.id(),
                timeline.origin(),
                points.getFirst().timeMs(),
                key.timeMs(),
                points.size(),
                newest.map(point -> point.metadata().topicCount()).orElse(-1),
                newest.map(point -> point.recordBytes(point.metadata().topics()))
                        .orElse(0L),
                gaps);
    }

    /** Describes a gap in a sentence. */
    static String text(Gap gap) {
        var since = Text.time(gap.sinceMs());
        var between = " between " + since + " and " + Text.time(gap.untilMs());
        return switch (gap.cause()) {
            case TRIMMED ->
                Text.count(gap.records(), "record") + " of " + gap.topic() + " were deleted" + between
                        + ", and are in no restore point";
            case TOPIC_DELETED ->
                "topic " + gap.topic() + " was deleted or rolled back, and any records that it got after " + since
                        + " are in no restore point";
            case ROLLED_BACK ->
                gap.records() > 0
                        ? "the cluster has lost records of " + gap.topic() + between + "; --to " + since + " restores "
                                + Text.count(gap.records(), "offset") + " that it no longer has"
                        : "the cluster may have lost records of " + gap.topic() + between
                                + ", by a rollback of its disks or a recovery; --to " + since
                                + " restores the state before";
            case UNKNOWN ->
                "records that were written and deleted" + between
                        + ", when a new full copy began, would be in no restore point";
        };
    }

    private static List<Point> points(BackupReader reader, List<ManifestKey> keys) throws IOException {
        var points = new TreeMap<ManifestKey, Point>(ManifestKey.ORDER);
        keys.stream().filter(ManifestKey::complete).forEach(key -> points.put(key, point(key, -1, "needs its key")));
        reader.forEach(readable(reader, keys), new BackupReader.Visitor() {
            @Override
            public void intact(RestorePoint point) {
                var notes = Stream.concat(
                        Stream.of(point.facts().reason()).filter(reason -> !reason.isEmpty()),
                        point.gaps().stream()
                                .filter(gap -> gap.untilMs() == point.key().timeMs())
                                .map(gap ->
                                        gap.topic().isEmpty() ? "a new full copy" : "after a gap in " + gap.topic()));
                long bytes = point.recordBytes(point.metadata().topics());
                points.replace(point.key(), point(point.key(), bytes, notes.collect(Collectors.joining("; "))));
            }

            @Override
            public void broken(ManifestKey key, DamagedObjectException cause) {
                points.replace(key, point(key, -1, "can't be restored: " + cause.reason()));
            }
        });
        return List.copyOf(points.values());
    }

    private static Point point(ManifestKey key, long bytes, String note) {
        return new Point(key.timeMs(), bytes, key.copy().keyId(), note);
    }

    private static List<ManifestKey> readable(BackupReader reader, List<ManifestKey> keys) {
        return keys.stream().filter(key -> reader.canRead(key.copy())).toList();
    }

    private static List<Topic> topics(BackupReader reader, ManifestKey newest, List<ManifestKey> keys)
            throws IOException {
        var _ = reader.open(newest.copy());
        var topics = new HashMap<String, Topic>();
        reader.forEach(readable(reader, keys), point -> {
            for (var topic : point.key().complete() ? point.metadata().topics() : List.<TopicDefinition>of()) {
                long bytes = point.recordBytes(List.of(topic));
                topics.put(
                        topic.id(),
                        new Topic(
                                topic.name(),
                                topic.id(),
                                topic.partitions(),
                                bytes,
                                point.key().timeMs()));
            }
        });
        return topics.values().stream()
                .sorted(Comparator.comparing(Topic::name).thenComparingLong(Topic::lastMs))
                .toList();
    }

    private static List<Partition> partitions(RestorePoint point) {
        return point.metadata().topics().stream()
                .flatMap(topic -> RestorePoint.partitionsOf(topic)
                        .map(id -> new Partition(
                                topic.name(),
                                id.partition(),
                                point.partition(id).start(),
                                point.partition(id).end())))
                .toList();
    }

    private static String time(long ms) {
        return ms == 0 ? "-" : Text.time(ms);
    }
}
