package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.replica.LogClaims.Basis;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogClaims.Listing;
import io.takhin.daemon.core.replica.LogFate.Action;
import io.takhin.daemon.core.replica.LogFate.Finding;
import io.takhin.daemon.core.replica.LogOwner.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks rules of safety and progress on every combination of a manifest, the claims and the state of a recovery. */
class LogFateTest {

    private static final int CLUSTER = 7;
    private static final List<Long> ENDS = List.of(0L, 5L, 9L);

    /** One input and its fate. */
    private record Case<C extends LogClaims>(LogOwner stored, long end, C claims, RecoveryNeed need) {

        LogFate fate() {
            return LogFate.of(stored, end, claims, need);
        }

        boolean is(Action action) {
            return fate().action() == action;
        }

        boolean removesRecords() {
            return end > 0 && (is(Action.TRUNCATE) || is(Action.DELETE) || fate().finding() == Finding.ABANDONED);
        }
    }

    private static List<LogOwner> owners(int... clusters) {
        var owners = new ArrayList<LogOwner>();
        for (int cluster : clusters) {
            for (int bits = 0; bits < 2 * 3 * 3 * 2; bits++) {
                for (var state : State.values()) {
                    owners.add(new LogOwner(cluster, bits % 2, bits / 2 % 3 - 1, bits / 6 % 3, bits / 18, state));
                }
            }
        }
        return owners;
    }

    private static <C extends LogClaims> Stream<Case<C>> cases(Stream<C> claims) {
        var stored = owners(CLUSTER, CLUSTER + 1);
        return claims.flatMap(each -> Stream.of(RecoveryNeed.SPARE, RecoveryNeed.MAY_BE_LAST_COPY, RecoveryNeed.KEPT)
                .flatMap(need -> Stream.concat(
                        Stream.of(new Case<>(LogOwner.NONE, 0, each, need)),
                        stored.stream()
                                .flatMap(owner -> ENDS.stream().map(end -> new Case<>(owner, end, each, need))))));
    }

    private static Stream<Case<Claim>> claimed() {
        return cases(owners(CLUSTER).stream()
                .flatMap(owner -> Stream.of(Basis.values())
                        .flatMap(basis ->
                                Stream.of(0, 5).map(end -> new Claim(owner, new OffsetRange(0, end), basis)))));
    }

    private static Stream<Case<LogClaims.None>> unclaimed() {
        return cases(Stream.of(Listing.values())
                .flatMap(listing ->
                        Stream.of(0, 1).map(epoch -> new LogClaims.None(listing, CLUSTER, epoch, epoch - 1))));
    }

    /** Asserts that all cases that meet a condition follow a rule, and that there are such cases. */
    private static <T> void assertAll(Stream<T> cases, Predicate<T> condition, Predicate<T> rule) {
        var matching = cases.filter(condition)
                .collect(Collectors.partitioningBy(rule, Collectors.reducing((first, _) -> first)));
        assertEquals(Optional.empty(), matching.get(false));
        assertTrue(matching.get(true).isPresent(), "no case meets the condition");
    }

    @Test
    void servesOnlyALogOfTheClaimsHistoryThatHasAllItsRecords() {
        assertAll(
                claimed(),
                each -> (each.is(Action.SERVE) || each.is(Action.TRUNCATE))
                        && each.claims.offsets().endOffset() > 0,
                each -> each.end >= each.claims.offsets().endOffset()
                        && each.stored.cluster() == CLUSTER
                        && (each.stored.history() == each.claims.owner().history()
                                || each.claims.basis() == Basis.CONTINUED));
    }

    @Test
    void neverChangesTheLogOfALaterGeneration() {
        assertAll(
                claimed(),
                each -> each.stored.cluster() == CLUSTER
                        && each.stored.history() >= each.claims.owner().history()
                        && each.stored.generation() > each.claims.owner().generation(),
                each -> each.is(Action.RETAIN) && each.fate().owner().equals(each.stored));
    }

    @Test
    void reportsDamageOnlyIfTheNodeHadSyncedAWholeLogAndThenLeavesItAsItIs() {
        assertAll(
                claimed(),
                each -> each.fate().isDamage(),
                each -> each.claims.basis() == Basis.SYNCED
                        && each.stored.state() != State.COPYING
                        && each.claims.owner().state() != State.RELEASED
                        && each.fate().owner().equals(each.stored)
                        && !each.removesRecords());
    }

    @Test
    void reportsDamageIfAWholeLogIsShortOrOfAnEarlierHistory() {
        assertAll(
                claimed(),
                each -> each.claims.basis() == Basis.SYNCED
                        && each.claims.owner().state() == State.WHOLE
                        && each.claims.offsets().endOffset() > 0
                        && each.stored.state() == State.WHOLE
                        && (each.stored.cluster() != CLUSTER
                                || each.stored.history() < each.claims.owner().history()
                                || (each.stored.equals(each.claims.owner()) && each.end == 0)),
                each -> each.fate().isDamage());
    }

    @Test
    void marksALogThatIsBeingCopiedSoThatAStartFindsNoDamage() {
        assertAll(claimed(), each -> each.is(Action.COPY) && !each.fate().isDamage(), each -> {
            long end = each.removesRecords() ? 0 : each.end;
            return !LogFate.of(each.fate().owner(), end, each.claims.with(State.WHOLE, Basis.SYNCED), each.need)
                    .isDamage();
        });
    }

    @Test
    void theSurvivorOfARecoveryKeepsTheRecordsOfItsClaim() {
        assertAll(
                claimed(),
                each -> each.claims.basis() == Basis.CONTINUED && each.stored.cluster() == CLUSTER,
                each -> each.fate().finding() != Finding.ABANDONED);
    }

    @Test
    void cutsRecordsThatARecoveryMayNeedOnlyIfTheRaftLogRepeatsThem() {
        assertAll(
                claimed(),
                each -> each.removesRecords() && each.fate().need().compareTo(each.need) < 0,
                each -> each.need != RecoveryNeed.KEPT
                        && each.claims.basis() == Basis.SYNCED
                        && each.stored.state() != State.COPYING
                        && each.stored.history() == each.claims.owner().history()
                        && each.stored.cluster() == CLUSTER);
    }

    @Test
    void keepsTheRecordsOfAnotherHistoryForAtLeastADay() {
        assertAll(
                claimed(),
                each -> each.removesRecords()
                        && each.claims.basis() != Basis.CONTINUED
                        && each.stored.history() != each.claims.owner().history(),
                each -> each.fate().need().compareTo(RecoveryNeed.KEPT) >= 0);
        assertAll(
                unclaimed(),
                each -> each.is(Action.DELETE)
                        && each.claims.listing() != Listing.DELETED
                        && each.stored.history() != each.claims.history(),
                each -> each.fate().need().compareTo(RecoveryNeed.KEPT) >= 0);
    }

    @Test
    void reportsTheRemovedRecordsOfAnotherClusterOrInThePlaceOfANewPartition() {
        assertAll(
                Stream.<Case<?>>concat(claimed(), unclaimed()),
                each -> each.removesRecords()
                        && each.stored.cluster() != CLUSTER
                        && each.fate().finding() != Finding.DELETED,
                each -> each.fate().need() == RecoveryNeed.ORPHANED);
        assertAll(
                claimed(),
                each -> each.removesRecords()
                        && each.need != RecoveryNeed.KEPT
                        && each.claims.basis() != Basis.CONTINUED
                        && each.claims.offsets().endOffset() == 0
                        && each.stored.history() != each.claims.owner().history(),
                each -> each.fate().need() == RecoveryNeed.ORPHANED);
    }

    @Test
    void neverDeletesAClaimedLog() {
        assertAll(claimed(), _ -> true, each -> !each.is(Action.DELETE));
    }

    @Test
    void deletesALogOnlyIfOthersServeItOrThisMetadataHasDeletedIt() {
        assertAll(unclaimed(), each -> each.is(Action.DELETE), each -> switch (each.claims.listing()) {
            case EXPECTED -> false;
            case MOVED ->
                each.need != RecoveryNeed.MAY_BE_LAST_COPY && each.fate().need().compareTo(each.need) >= 0;
            case DELETED -> true;
            case UNKNOWN ->
                each.stored.cluster() != CLUSTER + 1
                        && each.stored.epoch() == each.claims.epoch()
                        && each.fate().need() == RecoveryNeed.KEPT;
        });
    }

    @Test
    void leavesNoLogBehindWithoutAReport() {
        assertAll(
                unclaimed(),
                each -> each.claims.listing() != Listing.EXPECTED && each.need == RecoveryNeed.SPARE,
                each -> each.is(Action.DELETE) || each.fate().finding() == Finding.ORPHAN);
    }

    @Test
    void theDesignListsEveryRowThatOccursWithItsAction() throws IOException {
        // Given
        var occurring = Stream.<Case<?>>concat(claimed(), unclaimed())
                .map(each -> each.fate().finding())
                .distinct()
                .sorted()
                .map(finding -> finding + " " + finding.action().name().toLowerCase(Locale.ROOT))
                .toList();

        // When
        var listed = Pattern.compile("(?m)^\\| `([A-Z_]+)` \\|.*\\| \\*\\*(\\w+)\\*\\*")
                .matcher(Files.readString(Path.of("../../docs/design/partition-logs.md")))
                .results()
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();

        // Then
        assertEquals(Finding.values().length, occurring.size());
        assertEquals(occurring, listed);
    }
}
