package io.takhin.raft.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.group.RaftSettings;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentFile;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftGroupSeedTest {

    private static final UUID GROUP = new UUID(1, 2);
    private static final List<RaftMember> PEERS =
            List.of(new RaftMember(1, "127.0.0.1:7001"), new RaftMember(2, "127.0.0.1:7002"));

    @TempDir
    Path directory;

    @Test
    void givesEachVoterTheSameFirstEntry() throws IOException {
        // When
        var one = planted("one");
        var other = planted("other");

        // Then
        var entries = entries(one);
        assertEquals(1, entries.size());
        assertEquals(1, entries.getFirst().getTerm());
        assertEquals(0, entries.getFirst().getIndex());
        assertEquals(
                PEERS,
                ProtoUtils.toRaftPeers(
                                entries.getFirst().getConfigurationEntry().getPeersList())
                        .stream()
                        .map(RatisForms::member)
                        .toList());
        assertEquals(entries, entries(other));
        assertArrayEquals(
                entries.getFirst().toByteArray(),
                RaftMeta.read(one.resolve("current"))
                        .configurationEntry()
                        .orElseThrow()
                        .toByteArray());
    }

    @Test
    void leavesAGroupAloneThatIsThere() throws IOException {
        // Given
        var group = directory.resolve("one").resolve(GROUP.toString());
        Files.createDirectories(group);

        // When
        RaftGroupSeed.create(directory.resolve("one"), directory.resolve("partial"), GROUP, 1, PEERS);

        // Then
        try (var files = Files.list(group)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void startsAnewAfterACrash() throws IOException {
        // Given
        Files.createDirectories(directory.resolve("partial/current"));
        Files.writeString(directory.resolve("partial/current/log_inprogress_0"), "half of a");

        // When
        var group = planted("one");

        // Then
        assertEquals(1, entries(group).size());
        assertFalse(Files.exists(directory.resolve("partial")));
    }

    private Path planted(String node) throws IOException {
        var groups = Files.createDirectories(directory.resolve(node));
        RaftGroupSeed.create(groups, directory.resolve("partial"), GROUP, 1, PEERS);
        return groups.resolve(GROUP.toString());
    }

    private static Path segment(Path group) {
        return group.resolve("current").resolve(RaftFiles.OPEN + 0);
    }

    private static List<LogEntryProto> entries(Path group) throws IOException {
        var path = LogSegmentPath.matchLogSegment(segment(group));
        var entries = new ArrayList<LogEntryProto>();
        SegmentFile.read(path.getPath().toFile(), SizeInBytes.valueOf(RaftSettings.ENTRY_BYTES_MAX), entries::add);
        return entries;
    }
}
