package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.Recoveries;
import java.io.IOException;
import java.util.stream.IntStream;

/** The commands that nodes advise after damage, each with the steps that it prints. */
record AdvisedSteps(EmbeddedCluster cluster) {

    /** {@code health --acknowledge} on each running node that reports a damaged Raft file. */
    void acknowledge() {
        for (int id : cluster.running()) {
            if (!cluster.problems(id, "raft-file-damaged").isEmpty()) {
                cluster.call(id, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null));
            }
        }
    }

    void acknowledgeUntilHealthy() {
        cluster.await("a healthy cluster", () -> {
            acknowledge();
            return cluster.isHealthy();
        });
    }

    /** {@code node reset --force} for a member. */
    void reset(int id) throws IOException {
        cluster.stop(id);
        cluster.running().forEach(cluster::awaitReady);
        var printed = DirectoryReset.reset(cluster.data(id), true, false).nextSteps();
        assertTrue(printed.getFirst().startsWith("start this node"), printed::toString);
        assertTrue(printed.get(1).matches("unless it joins by itself.*takhin add-voter.*"), printed::toString);
        if (cluster.hasKey()) {
            cluster.startAsInitialVoter(id);
            cluster.awaitReady(id);
        } else {
            add(id, cluster.running().getFirst());
        }
    }

    /** {@code recover} on a node, with those that run. Returns the plan. */
    ClusterRecover.Plan recover(int at) {
        var plan = Recoveries.run(request -> cluster.recover(at, request));
        cluster.awaitReady(at);
        cluster.call(at, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null));
        return plan;
    }

    /** Resets a stopped node that a recovery has excluded, and adds it again. */
    void replace(int id, int member) throws IOException {
        DirectoryReset.reset(cluster.data(id), true, false);
        add(id, member);
    }

    /** Stops all other nodes, recovers the cluster on one, and adds them again. */
    void recoverAlone(int survivor) throws IOException {
        var others = IntStream.of(cluster.ids()).filter(id -> id != survivor).toArray();
        cluster.stop(others);
        recover(survivor);
        for (int id : others) {
            replace(id, survivor);
        }
    }

    private void add(int id, int member) {
        cluster.start(id);
        // A new node with a key shows its health only to local users.
        if (!cluster.hasKey()) {
            cluster.await(
                    "node " + id + " waits to be added",
                    () -> cluster.health(id)
                            .reasons()
                            .toString()
                            .contains("run takhin add-voter " + id + " " + cluster.raft(id)));
        }
        cluster.call(
                member, AdminMethods.NODE_ADD, new NodeAdd.Request("" + id, cluster.raft(id), false, false, false));
        cluster.awaitReady(id);
    }
}
