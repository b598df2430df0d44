package io.takhin.daemon.core.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.ConfigRequester;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataCommand.AcknowledgeRecovery;
import io.takhin.daemon.core.metadata.MetadataCommand.AdvanceChange;
import io.takhin.daemon.core.metadata.MetadataCommand.AlterConsumerGroupConfigs;
import io.takhin.daemon.core.metadata.MetadataCommand.BeginRecoveryEpoch;
import io.takhin.daemon.core.metadata.MetadataCommand.DrainNode;
import io.takhin.daemon.core.metadata.MetadataCommand.PauseDeletions;
import io.takhin.daemon.core.metadata.MetadataCommand.RegisterBackupWriter;
import io.takhin.daemon.core.metadata.MetadataCommand.RollBackChange;
import io.takhin.daemon.core.metadata.MetadataCommand.StartChange;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ControlMachineTest {

    private static final Membership ONE = new Membership(List.of(new NodeAddress(1, "a:1")), List.of());
    private static final Membership TWO = ONE.withVoter(new NodeAddress(2, "b:1"));
    private static final Membership THREE = TWO.withVoter(new NodeAddress(3, "c:1"));

    private static MembershipChange change(String id) {
        return new MembershipChange(id, "set-voters 1,2,3", List.of(TWO, THREE), 0, ONE, ONE, false, 0);
    }

    private static MetadataImage after(MetadataImage image, MetadataCommand... commands) {
        for (var command : commands) {
            var accepted = assertInstanceOf(Decision.Accepted.class, MetadataMachine.decide(image, command));
            image = image.with(accepted.events());
        }
        return image;
    }

    @Test
    void goesThroughItsStepsAndEnds() {
        // Given
        var started = after(MetadataImage.EMPTY, new StartChange(change("x"), ""));

        // When
        var first = after(started, new AdvanceChange("x", 0, false));
        var ended = after(first, new AdvanceChange("x", 0, false), new AdvanceChange("x", 1, false));

        // Then
        assertEquals(TWO, started.control().change().goal());
        assertEquals(THREE, first.control().change().goal());
        assertNull(ended.control().change());
        assertEquals("x", ended.control().last());
    }

    @Test
    void keepsTheMarksOfMembersAndOfTheLastRemovedNodes() {
        // Given
        var image = after(MetadataImage.EMPTY, new DrainNode(2, true));

        // When
        for (int id = 3; id < 500; id++) {
            var before = TWO.withVoter(new NodeAddress(id, "c:1"));
            var removal = new MembershipChange("r" + id, "remove-server", List.of(TWO), 0, before, before, false, 0);
            image = after(
                    image,
                    new DrainNode(id, true, true),
                    new StartChange(removal, image.control().last()),
                    new AdvanceChange(removal.id(), 0, false));
        }

        // Then
        assertEquals(
                IntStream.range(467, 500).boxed().toList(),
                image.control().placement().emptied());
        assertEquals(List.of(2, 467), image.control().drained().subList(0, 2));
    }

    @Test
    void aRecoveryBeginsItsEpochAlthoughConsumerGroupsHaveFilledTheConfigs() {
        // Given
        var full = after(
                MetadataImage.EMPTY,
                new MetadataCommand.AlterNodeConfigs(
                        ClusterControl.group("g"), Map.of("k", "v".repeat(499_999)), List.of()));

        // When
        var recovered = after(full, new BeginRecoveryEpoch(1));

        // Then
        assertEquals(1, MetadataIndex.range(recovered));
    }

    @Test
    void anAcknowledgementEndsTheDeletionPauseAndKeepsTheRecoveryEpoch() {
        // Given
        var recovered = DeletionPause.keepingCopies(
                after(MetadataImage.EMPTY, new PauseDeletions(), new BeginRecoveryEpoch(2)));

        // When
        var acknowledged = after(recovered, new AcknowledgeRecovery());

        // Then
        assertTrue(DeletionPause.isIn(recovered));
        assertFalse(DeletionPause.keepsCopies(acknowledged));
        assertEquals(MetadataIndex.of(2, 7), MetadataIndex.of(acknowledged, 7));
    }

    @Test
    void aRecoveryOfADataGroupKeepsCopiesWithoutPausingOtherDeletions() {
        // When
        var recovered = DeletionPause.keepingCopies(MetadataImage.EMPTY);

        // Then
        assertTrue(DeletionPause.keepsCopies(recovered));
        assertFalse(DeletionPause.isIn(recovered));
    }

    @Test
    void aNewBackupWriterReplacesOnlyTheForgottenOnes() {
        // Given
        var two = after(
                MetadataImage.EMPTY,
                new RegisterBackupWriter("a", List.of()),
                new RegisterBackupWriter("b", List.of()));

        // When
        var next = after(two, new RegisterBackupWriter("c", List.of("a")));

        // Then
        assertEquals(List.of("b", "c"), next.control().backupWriters());
    }

    @Test
    void aConfigLosesItsRequesterWhenItIsSetAgainOrRemoved() {
        // Given
        var requested = after(
                MetadataImage.EMPTY,
                setBy(requester("g", "a", "User:alice")),
                setBy(requester("g", "b", "User:alice")),
                setBy(requester("g", "c", "User:alice")),
                setBy(requester("h", "a", "User:alice")));

        // When
        var changed = after(requested, new AlterConsumerGroupConfigs("g", Map.of("a", "w"), List.of("b"), List.of()));

        // Then
        assertEquals(
                List.of(requester("g", "c", "User:alice"), requester("h", "a", "User:alice")),
                changed.control().requesters());
        assertEquals(Map.of("a", "w", "c", "v"), changed.control().configsOf(ClusterControl.group("g")));
    }

    @Test
    void requestersCountTowardsTheLimitOfConfigs() {
        // When
        var decision = MetadataMachine.decide(MetadataImage.EMPTY, setBy(requester("g", "a", "u".repeat(500_000))));

        // Then
        assertEquals(
                Rejection.Reason.INVALID_CONFIG,
                assertInstanceOf(Decision.Rejected.class, decision).rejection().reason());
    }

    private static ConfigRequester requester(String group, String config, String principal) {
        return new ConfigRequester(group, config, principal, "10.0.0.1", List.of());
    }

    private static MetadataCommand setBy(ConfigRequester requester) {
        return new AlterConsumerGroupConfigs(
                requester.group(), Map.of(requester.config(), "v"), List.of(), List.of(requester));
    }

    @Test
    void goesBackAndSaysSo() {
        // Given
        var started = after(MetadataImage.EMPTY, new StartChange(change("x"), ""), new AdvanceChange("x", 0, false));

        // When
        var back = after(started, new RollBackChange("x"));
        var stale = after(back, new AdvanceChange("x", 1, false));
        var ended = after(stale, new AdvanceChange("x", 1, true));

        // Then
        assertEquals(ONE, stale.control().change().goal());
        assertNull(ended.control().change());
        assertEquals(true, ended.control().lastFailed());
    }

    @Test
    void allowsOneChangeAtATime() {
        // Given
        var started = after(MetadataImage.EMPTY, new StartChange(change("x"), ""));

        // When
        var second = MetadataMachine.decide(started, new StartChange(change("y"), ""));

        // Then
        assertEquals(
                Rejection.Reason.CHANGE_IN_PROGRESS,
                assertInstanceOf(Decision.Rejected.class, second).rejection().reason());
    }

    @Test
    void refusesAPlanThatAnotherChangeOvertook() {
        // Given
        var ended = after(
                MetadataImage.EMPTY,
                new StartChange(change("x"), ""),
                new AdvanceChange("x", 0, false),
                new AdvanceChange("x", 1, false));

        // When
        var late = MetadataMachine.decide(ended, new StartChange(change("y"), ""));
        var again = MetadataMachine.decide(ended, new StartChange(change("x"), ""));

        // Then
        assertInstanceOf(Decision.Rejected.class, late);
        assertEquals(Decision.accept(), again);
    }

    @Test
    void drainsTwiceAsOnceAndKeepsItInASnapshot() {
        // Given
        var drained = after(MetadataImage.EMPTY, new DrainNode(2, true), new DrainNode(2, true));

        // When
        var loaded = MetadataImage.EMPTY.with(drained.asEvents());

        // Then
        assertEquals(List.of(2), loaded.control().drained());
        assertEquals(drained, loaded);
        assertEquals(ClusterControl.NONE, after(loaded, new DrainNode(2, false)).control());
    }
}
