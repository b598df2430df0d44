package org.apache.ratis.server.raftlog.segmented;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.impl.Applying;
import org.apache.ratis.server.impl.SingleServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a follower that installs a snapshot while its leader sends further entries. */
class InstalledSnapshotTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));
    private static final ByteString CLIENT = ClientId.randomId().toByteString();
    private static final int SNAPSHOTS = 1000;
    private static final int IN_FLIGHT = 1000;
    private static final int AWAIT_TIMEOUT_S = 20;

    @TempDir
    private Path directory;

    @Test
    void acceptsEntriesDuringInstallation() throws Exception {
        // Given: a member that doesn't know the other voters, so that it never becomes a candidate
        try (var server = SingleServer.create(directory, RaftGroup.valueOf(GROUP), new BaseStateMachine())) {
            server.start();
            var division = server.getDivision(GROUP);
            Applying.stop(division);
            var log = division.getRaftLog();
            await(log.append(List.of(entry(0))).getLast());

            // When: installed snapshots end at the last entry while further ones are appended
            var installed = CompletableFuture.runAsync(() -> {
                for (int snapshot = 0; snapshot < SNAPSHOTS; snapshot++) {
                    await(log.onSnapshotInstalled(log.getNextIndex() - 1));
                }
            });
            var newest = new CompletableFuture<Long>();
            for (long index = 1; !installed.isDone(); index++) {
                newest = log.append(List.of(entry(index))).getLast();
                if (index % IN_FLIGHT == 0) {
                    await(newest);
                }
            }

            // Then
            await(installed);
            assertEquals(log.getNextIndex() - 1, await(newest));
        }
    }

    private static LogEntryProto entry(long index) {
        var entry = SegmentFixture.entry(index, 10).toBuilder();
        entry.getStateMachineLogEntryBuilder().setClientId(CLIENT);
        return entry.build();
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(AWAIT_TIMEOUT_S, TimeUnit.SECONDS).join();
    }
}
