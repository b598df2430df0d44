package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.admission.KnownIncarnations;
import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.RecoveryEpoch;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of a node that is still opening its logs, after a forced recovery of its cluster. */
class PeerRequestHandlerTest {

    private static final RaftGroupIds IDS =
            new RaftGroupIds(RaftFixture.CLUSTER_ID, 1, new RecoveryEpoch(1, List.of(1)));
    private static final RaftGroupIds BEFORE = new RaftGroupIds(RaftFixture.CLUSTER_ID, 1);

    @TempDir
    private Path directory;

    private byte[] query(UUID group, ReplicaQuery query) throws IOException {
        var options = RaftFixture.options(1, directory, 1, Map.of(1, "127.0.0.1:1"));
        var incarnations = new KnownIncarnations(directory, List.of("1@127.0.0.1:1"));
        var message = new PeerMessage(PeerMessage.Kind.QUERY, group, ByteBuffer.wrap(RecordJson.toBytes(query)));
        return new PeerRequestHandler(options, IDS, incarnations, Runnable::run)
                .answer(message, PeerIdentity.joining(2, "127.0.0.1:1"))
                .join();
    }

    @Test
    void notifiesAVoterWithoutItsDataThatTheClusterWasRecovered() throws IOException {
        // When: it asks as an initial voter of the cluster before the recovery
        var answer = query(BEFORE.metadata(), new ReplicaQuery.Admit("voters", 2, "new"));

        // Then: it must be added, and the survivors must not be reset
        assertEquals(
                PeerAdmission.refused("the cluster exists, and does not know this data directory of node 2"),
                RecordJson.read(answer, PeerAdmission.class, RecordJson.Unknown.REFUSE));
    }

    @Test
    void answersOnlyForItsRaftGroupsAndOnceTheyAreOpen() {
        assertThrows(UnknownRaftGroupException.class, () -> query(BEFORE.metadata(), new ReplicaQuery.Status()));
        var refusal = assertThrows(IOException.class, () -> query(IDS.metadata(), new ReplicaQuery.Status()));
        assertEquals(IOException.class, refusal.getClass(), "PeerNotReadyException would mean that it can be added");
        assertTrue(refusal.getMessage().contains("starting"), refusal.getMessage());
    }
}
