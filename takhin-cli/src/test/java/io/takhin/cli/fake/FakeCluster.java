package io.takhin.cli.fake;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Globals;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.NodeInfo;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSummary;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.ProcessMetrics;
import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.backup.Gap;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cluster of three nodes, the third of which is down. Each address has its own client. */
public final class FakeCluster implements Clients {

    /** The node at the default address. */
    public final FakeAdminClient first = new FakeAdminClient();

    /** Another node. */
    public final FakeAdminClient second = new FakeAdminClient();

    private final Map<String, AdminClient> byAddress = new HashMap<>();
    private final long backupAgeMs;
    private final @Nullable String backupProblem;

    public FakeCluster() {
        this("10.0.0.3:7070");
    }

    /** A cluster whose third node has this admin address; empty if the others do not know it. */
    public FakeCluster(String thirdAddress) {
        this(thirdAddress, 42_000, "s3://backups/shop: access denied");
    }

    /** A cluster whose nodes report no problem with the backup; a negative age means that it has no restore point. */
    public static FakeCluster withRestorePointOfAge(long ms) {
        return new FakeCluster("10.0.0.3:7070", ms, null);
    }

    private FakeCluster(String thirdAddress, long backupAgeMs, @Nullable String backupProblem) {
        this.backupAgeMs = backupAgeMs;
        this.backupProblem = backupProblem;
        var third = new FakeAdminClient();
        byAddress.put("127.0.0.1:7070", first);
        byAddress.put("10.0.0.2:7070", second);
        byAddress.put("10.0.0.3:7070", third);
        for (var client : List.of(first, second)) {
            client.answer(AdminMethods.CLUSTER_INFO, info(thirdAddress)).answer(AdminMethods.HEALTH, health());
        }
        for (var method : List.of(
                AdminMethods.CLUSTER_INFO, AdminMethods.HEALTH, AdminMethods.METRICS, AdminMethods.DEBUG_DUMP)) {
            third.fail(
                    method,
                    AdminError.of(ErrorCode.UNREACHABLE, "no endpoint reachable: 10.0.0.3:7070: connection refused"));
        }
        first.answer(AdminMethods.METRICS, metrics("1", 60_000, 1, true))
                .answer(AdminMethods.METRICS, metrics("1", 62_000, 2, true))
                .answer(AdminMethods.DEBUG_DUMP, dump("1"))
                .fail(AdminMethods.TOPIC_LIST, AdminError.of(ErrorCode.NO_LEADER, "there is no leader"))
                .answer(MirrorMethods.STATUS, new MirrorStatus.Reply(List.of()))
                .answer(
                        AdminMethods.GROUP_LIST,
                        new ConsumerGroupList.Reply(
                                List.of(new ConsumerGroupSummary("billing", "consumer", "Stable", "1"))))
                .answer(
                        AdminMethods.GROUP_LAG,
                        new ConsumerGroupLag.Reply(
                                "billing",
                                "Stable",
                                1500,
                                List.of(new ConsumerGroupLag.Partition("orders", 0, 500L, 2000, 1500, null))));
        second.answer(AdminMethods.METRICS, metrics("2", 30_000, 1, false))
                .answer(AdminMethods.METRICS, metrics("2", 32_000, 2, false))
                .answer(AdminMethods.DEBUG_DUMP, dump("2"));
    }

    @Override
    public AdminClient open(Globals globals) {
        return byAddress.get(globals.bootstrap().getFirst());
    }

    private static ClusterInfo info(String thirdAddress) {
        return new ClusterInfo(
                "Fh3kS9vQTl2bXn0w",
                "1.2.3",
                "1",
                "1",
                true,
                true,
                List.of(node(1, "10.0.0.1:7070", true), node(2, "10.0.0.2:7070", true), node(3, thirdAddress, false)),
                2,
                7,
                2,
                List.of(),
                "plaintext");
    }

    private static NodeInfo node(int id, String admin, boolean alive) {
        var host = "10.0.0." + id;
        return new NodeInfo(
                String.valueOf(id), host + ":7000", host + ":9092", admin, true, alive, "0.2.0", 2, null, Map.of());
    }

    private static Health health() {
        return new Health(
                false, true, 0, 3, 2, List.of(Problem.NODE_DOWN.reason("node 3 was not heard of")), 2, List.of());
    }

    private static DebugDump dump(String id) {
        return new DebugDump(
                id,
                List.of(
                        new DebugDump.File("config.yaml", "node:\n  id: \"" + id + "\"\n"),
                        new DebugDump.File("../log.txt", "ready\npassword=hunter2\n")));
    }

    /** The metrics of a node after some rounds of two seconds. */
    public NodeMetrics metrics(String id, long uptimeMs, int rounds, boolean leads) {
        var commit = new Latency(
                100L * rounds,
                150_000L * rounds,
                List.of(
                        new Latency.Bucket(1023, 80L * rounds),
                        new Latency.Bucket(4095, 19L * rounds),
                        new Latency.Bucket(20_479, rounds)));
        return new NodeMetrics(
                id,
                "1.2.3",
                CliRun.NOW_MS,
                uptimeMs,
                true,
                new NodeMetrics.Connections(12, 1, 10_000, 256),
                new NodeMetrics.Appends(3, 4096),
                commit,
                List.of(
                        new TopicMetrics(
                                "__consumer_offsets", 1, leads ? 1 : 0, 4096, 0, 0, 0, 0, 0, 0, 0, leads ? 4096 : 0, 0),
                        new TopicMetrics(
                                "orders",
                                6,
                                leads ? 4 : 2,
                                3_500_000_000L,
                                200L * rounds,
                                rounds,
                                20_000L * rounds,
                                24_000_000L * rounds,
                                400L * rounds,
                                0,
                                48_000_000L * rounds,
                                leads ? 1_500_000_000L : 1_000_000_000L,
                                0)),
                0,
                List.of(new RaftGroup(
                        "data-0",
                        leads ? "leader" : "follower",
                        "1",
                        4,
                        1000,
                        998,
                        2,
                        leads
                                ? List.of(new RaftGroup.Follower("2", 1000, 0), new RaftGroup.Follower("3", 880, 120))
                                : List.of(),
                        CliRun.NOW_MS - 5000,
                        0)),
                new NodeMetrics.Disk(3_500_000_000L, 40_000_000_000L, 100_000_000_000L, 1_000_000_000),
                new ProcessMetrics(
                        2,
                        500L * rounds,
                        128_000_000,
                        512_000_000,
                        1_000_000,
                        3,
                        20,
                        60,
                        200,
                        65_536,
                        900,
                        65_530,
                        300_000_000),
                List.of(),
                0,
                0,
                0,
                List.of(),
                0,
                List.of(),
                List.of(),
                0,
                new BackupMetrics(
                        "s3://backups/shop",
                        true,
                        CliRun.NOW_MS - 42_000,
                        3_000_000,
                        240_000_000,
                        1_500_000,
                        900,
                        2,
                        id.equals("2") ? backupProblem : null,
                        new BackupProgress(
                                1,
                                "00000007-00c0ffee",
                                "0a1b2c3d",
                                CliRun.NOW_MS - backupAgeMs,
                                backupAgeMs,
                                3_000_000,
                                CliRun.NOW_MS - 300_000,
                                0,
                                0,
                                List.of(new Gap(
                                        "logs",
                                        CliRun.NOW_MS - 7_200_000,
                                        CliRun.NOW_MS - 3_600_000,
                                        500,
                                        Gap.Cause.TRIMMED)))),
                List.of(),
                List.of(),
                List.of());
    }
}
