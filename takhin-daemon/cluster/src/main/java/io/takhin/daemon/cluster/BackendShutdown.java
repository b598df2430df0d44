package io.takhin.daemon.cluster;

import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.group.RaftNode;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the parts of a stopping node, each before the parts that it uses. */
record BackendShutdown(RaftGroups groups, Peers peers, RaftNode node, NodeThreads threads, RaftPorts ports) {

    private static final Logger LOG = LoggerFactory.getLogger(BackendShutdown.class);
    private static final long THREADS_SECONDS = 20;

    void run() {
        quietly("snapshots", () -> {
            for (var group : groups.all().toList()) {
                group.states().snapshotNow();
            }
        });
        quietly("peers", peers::close);
        quietly("raft server", node::close);
        threads.close(THREADS_SECONDS);
        quietly(
                "metadata",
                () -> groups.metadata()
                        .snapshotter()
                        .newest()
                        .ifPresent(groups.metadata().machine()::suspend));
        quietly("partition logs", ports.logs()::close);
        ports.metadata().close();
    }

    /**
     * Logs a failure instead of throwing it: the remaining parts must still be closed. Everything is in the Raft log on
     * disk.
     */
    private static void quietly(String what, RaftGroupMachine.Step part) {
        try {
            part.run();
        } catch (IOException | RuntimeException e) {
            LOG.atError().addKeyValue("part", what).setCause(e).log("A part of the node failed to close");
        }
    }
}
