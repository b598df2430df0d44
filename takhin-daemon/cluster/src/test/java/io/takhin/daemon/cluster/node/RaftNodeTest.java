package io.takhin.daemon.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.group.RatisNode;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftNodeTest {

    private static final RaftGroupIds IDS = new RaftGroupIds("dGFraGluLXRlc3QtY2x1cw", 2);

    @TempDir
    Path directory;

    @Test
    void hasItsClustersGroupsBeforeAnybodyCanAskForThem() throws IOException {
        // Given: a node that was added and does not know its peers yet
        var address = "127.0.0.1:" + FreePorts.next();
        var options = new RaftOptions(
                4,
                address,
                address,
                "dGFraGluLXRlc3QtY2x1cw",
                false,
                2,
                Map.of(),
                directory,
                3,
                1,
                RaftOptions.Tuning.DEFAULT,
                NodeTls.NONE);
        NodeIdentity.claim(options);

        new RaftGroupDirectories(options, IDS).create();

        // When: it does not listen yet
        var port = new PeerPort(options.listenAddress());
        var gate = PeerGate.open(PeerIdentity.joining(4, "127.0.0.1:1"));
        port.serve(gate, new NoMessages());
        try (var peers = new PeerClient(gate);
                var node = new RatisNode(options.server(), IdleRaftGroups.of(IDS, directory), port, peers)) {

            // Then
            assertEquals(IDS.all().collect(Collectors.toSet()), node.opened());
        }
    }
}
