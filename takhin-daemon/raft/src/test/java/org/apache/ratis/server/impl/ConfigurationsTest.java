package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader is elected while a member is being removed. */
class ConfigurationsTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(5, 6));

    @Test
    void theOldMemberOfAJointConfigurationIsAFormerFollower(@TempDir Path directory) throws Exception {
        var stays = SingleServer.AGREEING.getFirst();
        var leaves = SingleServer.AGREEING.getLast();
        var all = List.of(SingleServer.PEER, stays, leaves);
        try (var server = SingleServer.create(directory, RaftGroup.valueOf(GROUP, all), new BaseStateMachine())) {
            // Given a joint configuration, at the index of an entry that is no configuration
            server.start();
            var division = (RaftServerImpl) server.getDivision(GROUP);
            awaitLeaderAfter(division, 0);
            var written = division.submitClientRequestAsync(RaftClientRequest.newBuilder()
                            .setClientId(ClientId.randomId())
                            .setServerId(division.getId())
                            .setGroupId(GROUP)
                            .setMessage(Message.valueOf("x"))
                            .setType(RaftClientRequest.writeRequestType())
                            .build())
                    .get();
            assertTrue(written.isSuccess(), written::toString);
            division.getState()
                    .setRaftConf(RaftConfigurationImpl.newBuilder()
                            .setConf(List.of(SingleServer.PEER, stays))
                            .setOldConf(division.getRaftConf())
                            .setLogEntryIndex(written.getLogIndex())
                            .build());
            assertEquals(Set.of(), Configurations.formerFollowers(division));

            // When
            long term = division.getInfo().getCurrentTerm();
            Votes.stepDown(division, "the test needs an election");
            awaitLeaderAfter(division, term);

            // Then
            assertEquals(Set.of(leaves.getId()), Configurations.formerFollowers(division));
        }
    }

    private static void awaitLeaderAfter(RaftServerImpl division, long term) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (division.getInfo().getCurrentTerm() <= term
                || !division.getInfo().isLeaderReady()) {
            assertTrue(System.nanoTime() - deadline < 0, "no leader after term " + term);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
