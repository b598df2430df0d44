package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VotesTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));
    private static final long AWAIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    @TempDir
    private Path directory;

    @Test
    void electsALeaderOnceAVoteCanBeWrittenAgain() throws Exception {
        var group = RaftGroup.valueOf(GROUP, SingleServer.PEER);
        try (var server = SingleServer.create(directory, group, new BaseStateMachine())) {
            // Given: the election of a server that can't write its vote has ended
            server.start();
            var division = (RaftServerImpl) server.getDivision(GROUP);
            await("it leads", () -> division.getInfo().isLeaderReady());
            var obstacle = directory.resolve(GROUP.getUuid().toString()).resolve("current/raft-meta/file");
            Files.delete(DurableFiles.directoryOf(obstacle));
            Files.createDirectories(obstacle);
            division.changeToFollowerAndPersistMetadata(division.getState().getCurrentTerm(), false, "test")
                    .join();
            var log = (SegmentedRaftLog) division.getRaftLog();
            await("its vote can't be written", log::isVoteUnwritten);
            assertThrows(IOException.class, () -> Votes.writeAgain(division));

            // When
            Files.delete(obstacle);
            Files.delete(DurableFiles.directoryOf(obstacle));
            Votes.writeAgain(division);

            // Then
            await("it leads again", () -> division.getInfo().isLeaderReady());
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - start < AWAIT_TIMEOUT_NANOS, () -> "timed out waiting until " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
