package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.ReplicaQuery.Admit;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownIncarnationsTest {

    private static final List<String> VOTERS = List.of("1@a:1", "2@b:1", "3@c:1");
    private static final String KEY = KnownIncarnations.keyOf(VOTERS);

    @TempDir
    private Path directory;

    @Test
    void forgetsFormerMembersExceptForInitialVoters() throws IOException {
        // Given
        var known = new KnownIncarnations(directory, VOTERS);
        known.admit(new Admit(KEY, 2, "first"));
        long before = Files.size(directory.resolve("peers.json"));
        known.recognise(new PeerIdentity("c", 9, "added", 17, "s", "i:1", Map.of(), null, List.of(), null));

        // When
        known.forget(_ -> true);

        // Then
        assertEquals(before, Files.size(directory.resolve("peers.json")));
        assertFalse(known.admit(new Admit(KEY, 2, "second")).admitted());
    }

    @Test
    void admitsTheFirstIncarnationOfANodeAndNoOther() throws Exception {
        // Given
        new KnownIncarnations(directory, VOTERS).admit(new Admit(KEY, 2, "first"));

        // When
        var again = new KnownIncarnations(directory, VOTERS).admit(new Admit(KEY, 2, "first"));
        var other = new KnownIncarnations(directory, VOTERS).admit(new Admit(KEY, 2, "second"));

        // Then
        assertEquals(PeerAdmission.GRANTED, again);
        assertFalse(other.admitted());
        assertTrue(other.advice().isEmpty(), other.toString());
    }

    @Test
    void refusesAVoterThatWasToldOthers() throws Exception {
        // Given
        var known = new KnownIncarnations(directory, List.of("1@a:1", "2@b:1", "4@d:1"));

        // When
        var refused = known.admit(new Admit(KEY, 2, "first"));

        // Then
        assertFalse(refused.admitted());
        assertTrue(refused.advice().contains("raft.initialVoters"), refused.toString());
    }
}
