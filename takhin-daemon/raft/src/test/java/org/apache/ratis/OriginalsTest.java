package org.apache.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Detects that a new version of Ratis has changed a class that a patch was written for. */
class OriginalsTest {

    private static final Path FINGERPRINTS = Path.of("src", "test", "resources", "originals.txt");

    /** Classes that aren't replaced, but whose behaviour a patch reimplements or relies on. */
    private static final Map<String, String> IMITATED = Map.of(
            "org.apache.ratis.server.impl.LeaderStateImpl",
            "Commits has its updateCommit",
            "org.apache.ratis.server.impl.RaftServerImpl",
            "Commits, Proposals and Votes hold its monitor, as it does to append a request, to vote and to"
                    + " change its role",
            "org.apache.ratis.server.impl.ServerState",
            "Commits advances its commit index and Votes persists its vote, from threads that Ratis doesn't"
                    + " use for it",
            "org.apache.ratis.server.impl.ConfigurationManager",
            "Configurations changes its map, under its monitor",
            "org.apache.ratis.server.impl.RoleInfo",
            "Commits reads the leader's state from it without a lock",
            "org.apache.ratis.server.impl.TransferLeadership",
            "Commits calls it without the server's monitor",
            "org.apache.ratis.server.impl.LeaderElection",
            "Votes relies on it to hold the server's monitor while it starts an election",
            "org.apache.ratis.server.raftlog.RaftLogBase",
            "Commits relies on its write lock to advance the commit index from several threads",
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogInputStream",
            "the build leaves it out, as SegmentFile reads the files",
            "org.apache.ratis.grpc.server.GrpcLogAppender",
            "the daemon's PeerAppender does its work");

    private static final String INSTRUCTIONS = """
        Classes that patches replace or imitate have changed. For each one:
        compare its source in the old and the new version of Ratis (github.com/apache/ratis, tags ratis-VERSION),
        carry over to the patch what is new, or remove the patch if it is no longer needed, and update PATCHES.md.
        Then accept the new fingerprints with -Dgolden.write=true.
        """;

    @Test
    void originalsOfPatchesAreUnchangedSinceThePatchWasWritten() throws IOException {
        // Given
        var classes = Originals.classes();
        var patches = Originals.patches();

        // When
        var fingerprints = new TreeMap<String, String>();
        classes.keySet().stream()
                .map(Originals::owner)
                .filter(owner -> patches.contains(owner) || IMITATED.containsKey(owner))
                .forEach(owner -> fingerprints.computeIfAbsent(owner, _ -> fingerprint(owner, classes)));

        // Then
        assertTrue(fingerprints.keySet().containsAll(IMITATED.keySet()), "no longer in Ratis: " + IMITATED);
        var lines = new StringBuilder();
        fingerprints.forEach((name, fingerprint) ->
                lines.append(fingerprint).append(' ').append(name).append('\n'));
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(FINGERPRINTS, lines);
        }
        assertEquals(Files.readString(FINGERPRINTS), lines.toString(), INSTRUCTIONS + IMITATED);
    }

    @Test
    void replacedClassesAreNotInTheJar() throws IOException {
        // Given
        var patches = Originals.patches();

        // When
        var left = new TreeSet<String>();
        for (var original : Originals.classes().entrySet()) {
            if (patches.contains(Originals.owner(original.getKey()))) {
                try (var in = ClassLoader.getSystemResourceAsStream(original.getKey())) {
                    if (in != null && Arrays.equals(in.readAllBytes(), original.getValue())) {
                        left.add(original.getKey());
                    }
                }
            }
        }

        // Then
        assertEquals(List.of(), List.copyOf(left), "exclude them in pom.xml, then run mvn clean");
    }

    @Test
    void everyPatchIsExplained() throws IOException {
        var page = Files.readString(Path.of("PATCHES.md"));
        for (var patch : Originals.patches()) {
            var name = patch.substring(patch.lastIndexOf('.') + 1);
            assertTrue(page.contains("`" + name + "`"), "PATCHES.md does not explain " + name);
        }
    }

    /** Covers a class and its nested classes. */
    private static String fingerprint(String owner, SortedMap<String, byte[]> classes) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            classes.forEach((name, bytes) -> {
                if (Originals.owner(name).equals(owner)) {
                    digest.update(bytes);
                }
            });
            return HexFormat.of().formatHex(digest.digest());
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
