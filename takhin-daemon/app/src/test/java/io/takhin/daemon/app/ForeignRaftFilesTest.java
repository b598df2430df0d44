package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.file.DamagedFileException;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.file.RaftFiles;
import io.takhin.raft.file.RaftGroupSeed;
import io.takhin.raft.file.RaftLogRecovery;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.peer.RecoveryEpoch;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replica of data-0 on node 1 of cluster a gets the files of another Raft group, node or cluster. */
class ForeignRaftFilesTest {

    private static final RaftGroupIds IDS = new RaftGroupIds("a", 1);

    @TempDir
    private Path own;

    @TempDir
    private Path other;

    @ParameterizedTest
    @CsvSource({"a,1,1", "a,0,2", "b,0,1"})
    void oneCopyOfTheVoteIsRepaired(String cluster, int group, int node) throws IOException {
        // Given
        var log = create(own, "a", 0, 1);
        var vote = RaftMeta.read(log);
        copy(create(other, cluster, group, node), log, "raft-meta.copy");

        // When
        var damage = recover(log);

        // Then
        assertEquals(Optional.empty(), damage);
        assertEquals(vote, RaftMeta.read(log));
    }

    @ParameterizedTest
    @CsvSource({"a,1,1", "a,0,2", "b,0,1"})
    void theMarkIsDamage(String cluster, int group, int node) throws IOException {
        // Given
        var log = create(own, "a", 0, 1);
        copy(create(other, cluster, group, node), log, "raft-end");

        // When
        var damage = recover(log);

        // Then
        assertEquals(Optional.of(LogMark.file(log) + " is damaged or missing"), damage);
    }

    @ParameterizedTest
    @CsvSource({"a,1,1", "a,0,2", "b,0,1"})
    void aWholeLogIsRefused(String cluster, int group, int node) throws IOException {
        // Given
        var log = create(other, cluster, group, node);

        // When
        var refusal = assertThrows(DamagedFileException.class, () -> recover(log));

        // Then
        assertTrue(refusal.getMessage().endsWith("raft-meta belongs to another Raft group, node or cluster"));
    }

    @ParameterizedTest
    @CsvSource({"a,data-1,0,false", "b,data-0,0,false", "a,data-0,1,true"})
    void snapshotsCountOnlyInTheirRaftGroup(String cluster, String group, int recoveries, boolean counts)
            throws IOException {
        // Given
        new RaftGroupIds(cluster, 2, new RecoveryEpoch(recoveries, List.of(1)))
                .snapshots(own, group)
                .write(new Snapshot(new LogPosition(1, 5), new byte[1]));

        // When
        Files.move(own.resolve("snapshots").resolve(group), own.resolve("snapshots/data-0"));

        // Then
        assertEquals(counts, IDS.snapshots(own, "data-0").newest().isPresent());
    }

    private static Path create(Path raft, String cluster, int group, int node) throws IOException {
        var ids = new RaftGroupIds(cluster, 2);
        var id = ids.data(group);
        RaftGroupSeed.create(
                raft, raft.resolve("first"), id, ids.logId(id, node), List.of(new RaftMember(node, "host:1")));
        return RaftFiles.log(raft, id);
    }

    private static void copy(Path from, Path to, String name) throws IOException {
        Files.write(to.resolve(name), Files.readAllBytes(from.resolve(name)));
    }

    private Optional<String> recover(Path log) throws IOException {
        return RaftLogRecovery.run(log, IDS.logId(IDS.data(0), 1), LogPosition.START, own, false);
    }
}
