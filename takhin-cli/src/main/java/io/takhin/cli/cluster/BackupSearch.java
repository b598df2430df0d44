package io.takhin.cli.cluster;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out which of the records that one run of {@code recover} discards are in the continuous backup. A failed search
 * is only a warning.
 */
final class BackupSearch {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The maximum number of offset ranges in a request, which keeps the request below the size limit. */
    private static final int RANGES_MAX = 2500;

    private static final int TOPICS_SHOWN = 10;

    private final Clients clients;
    private final Invocation invocation;
    private BackupFind.Reply found = BackupFind.Reply.NONE;

    BackupSearch(Clients clients, Invocation invocation) {
        this.clients = clients;
        this.invocation = invocation;
    }

    /** The last result; empty without a backup, or if it could not be read. */
    Optional<BackupFind.Reply> found() {
        return Optional.of(found).filter(reply -> !reply.url().isEmpty());
    }

    /** Before the recovery, searches the backup for the offsets that the plan and the salvages would discard. */
    void before(ClusterRecover.Plan plan, List<ClusterRecoverPartition.Reply> damaged) {
        var ends = plan.groups().stream()
                .flatMap(group -> group.partitions().stream())
                .map(end -> new BackupFind.Offsets(end.topic(), end.partition(), end.endOffset(), null));
        search(Stream.concat(ends, offsets(damaged)), false);
    }

    /**
     * After the recovery, lets the cluster compare itself with the restore point, which also finds losses that no plan
     * lists.
     */
    void after(List<ClusterRecoverPartition.Reply> salvaged) {
        search(offsets(salvaged), true);
    }

    private static Stream<BackupFind.Offsets> offsets(List<ClusterRecoverPartition.Reply> damaged) {
        return damaged.stream()
                .flatMap(each -> each.loss().ranges().stream()
                        .map(range -> new BackupFind.Offsets(
                                each.topic(), each.partition(), range.first(), range.last() + 1)));
    }

    private void search(Stream<BackupFind.Offsets> offsets, boolean recovered) {
        var request = new BackupFind.Request(offsets.limit(RANGES_MAX).toList(), recovered);
        try (var client = clients.open(invocation.globals())) {
            found = client.call(AdminMethods.BACKUP_FIND, request, TIMEOUT);
        } catch (TakhinException e) {
            invocation.warn(
                    "could not check which records the backup has: " + e.error().message());
        }
    }

    /** Formats the search result as a line of the printed plan. */
    static String text(BackupFind.Reply reply) {
        var point = "backup: the restore point of " + Text.time(reply.timeMs()) + " has ";
        if (reply.topics().isEmpty()) {
            return point + "none of the listed records";
        }
        return point + "records that are discarded: "
                + reply.topics().stream()
                        .limit(TOPICS_SHOWN)
                        .map(topic -> Text.count(topic.offsets(), "offset") + " of " + topic.name()
                                + (topic.complete() ? "" : " (or fewer: the store has LOST objects of it)"))
                        .collect(Collectors.joining(
                                ", ", "", reply.topics().size() > TOPICS_SHOWN ? " and more, see -o json" : ""));
    }

    /** How to get the records back, if the backup has any. */
    Optional<String> step() {
        if (found.topics().isEmpty()) {
            return Optional.empty();
        }
        var topic = found.topics().size() == 1 ? found.topics().getFirst().name() : "TOPIC";
        var url = found.url().matches("[\\w:/.-]+") ? found.url() : "'" + found.url() + "'";
        return Optional.of("get the records back before their restore point expires: takhin backup restore-topic " + url
                + " " + topic + " --as " + topic + "-restored --to " + Text.time(found.timeMs())
                + found.options().stream().map(option -> " " + option).collect(Collectors.joining())
                + (found.topics().stream().allMatch(BackupFind.Topic::complete) ? "" : " --allow-incomplete"));
    }
}
