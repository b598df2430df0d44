package io.takhin.raft.loss;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks all combinations of the voters' conditions, with each voter as the last leader. They start in the order of
 * their ids, so the combinations include every order of a start and every set of absent voters.
 */
class VotingRuleTest {

    private static final int TERM = 2;
    private static final LogPosition OLD = new LogPosition(TERM, 1);
    private static final LogPosition RECENT = new LogPosition(TERM, 2);
    private static final LogPosition NEWEST = new LogPosition(TERM, 3);
    private static final LogPosition ANY = new LogPosition(TERM, Long.MAX_VALUE);
    private static final LogPosition ABANDONED = new LogPosition(1, 9);

    /** What a voter has acknowledged, what it has, and the bounds that it knows. */
    private record Condition(
            String name, LogPosition acknowledged, LogPosition last, LogPosition atLeast, LogPosition atMost) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Condition> CONDITIONS = List.of(
            new Condition("intact", NEWEST, NEWEST, NEWEST, NEWEST),
            new Condition("lagging", OLD, OLD, OLD, OLD),
            new Condition("deposed", ABANDONED, ABANDONED, ABANDONED, ABANDONED),
            new Condition("torn", RECENT, RECENT, RECENT, ANY),
            new Condition("damaged", NEWEST, OLD, NEWEST, NEWEST),
            new Condition("emptied in a power loss", NEWEST, LogPosition.START, OLD, ANY),
            new Condition("damaged, but looks torn", NEWEST, RECENT, RECENT, ANY));

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void electsOnlyLogsWithAllCommittedEntriesAndWaitsOnlyForAReason(int size) {
        combinations(size).forEach(voters -> {
            for (int leader = 0; leader < size; leader++) {
                if (voters.get(leader).acknowledged.term() == TERM) {
                    new Cluster(voters, leader, true).check();
                    new Cluster(voters, leader, false).check();
                }
            }
        });
    }

    @Test
    @Tag("long")
    void holdsForFiveVoters() {
        electsOnlyLogsWithAllCommittedEntriesAndWaitsOnlyForAReason(5);
    }

    @Test
    void anEntryThatOneVoterKnowsToBeCommittedIsNotDiscarded() {
        // Given
        var voters = List.of(new RaftMember(1, "a"), new RaftMember(2, "b"));
        var reports = List.of(
                new LogReport(1, OLD, NEWEST, RECENT, 0, 0, voters), new LogReport(2, OLD, OLD, OLD, 0, 0, voters));

        // When, then
        assertEquals(new VotingRule.Lost(OLD), VotingRule.review(new SuspectedLoss(NEWEST, ANY, ""), reports));
    }

    @Test
    void waitsForAVoterThatOnlyTheBestLogNames() {
        // Given
        var voters = List.of(new RaftMember(1, "a"), new RaftMember(2, "b"), new RaftMember(3, "c"));
        var reports = List.of(
                new LogReport(1, OLD, OLD, OLD, 0, 0, voters.subList(0, 2)),
                new LogReport(2, RECENT, RECENT, OLD, 0, 0, voters));

        // When, then
        assertEquals(new VotingRule.Absent(List.of(3)), VotingRule.review(new SuspectedLoss(OLD, ANY, ""), reports));
    }

    @Test
    void waitsForAVoterThatOnlyALostConfigurationNames() {
        // Given
        var voters = List.of(new RaftMember(1, "a"), new RaftMember(2, "b"), new RaftMember(3, "c"));
        var reports = List.of(
                new LogReport(1, OLD, OLD, OLD, 0, 3, voters),
                new LogReport(2, RECENT, RECENT, OLD, 0, 0, voters.subList(0, 2)));

        // When, then
        assertEquals(new VotingRule.Absent(List.of(3)), VotingRule.review(new SuspectedLoss(OLD, ANY, ""), reports));
    }

    private static Stream<List<Condition>> combinations(int size) {
        return size == 0
                ? Stream.of(List.of())
                : combinations(size - 1)
                        .flatMap(others -> CONDITIONS.stream()
                                .map(one -> Stream.concat(others.stream(), Stream.of(one))
                                        .toList()));
    }

    private static final class Cluster {

        private final List<Condition> voters;
        private final int leader;
        private final boolean leaderRemembers;
        private final List<RaftMember> members;
        private final LogPosition committed;

        /** Of the voters that have started. That of an intact one is bounded by its log. */
        private final List<SuspectedLoss> suspects = new ArrayList<>();

        Cluster(List<Condition> voters, int leader, boolean leaderRemembers) {
            this.voters = voters;
            this.leader = leader;
            this.leaderRemembers = leaderRemembers;
            this.members = IntStream.range(0, voters.size())
                    .mapToObj(id -> new RaftMember(id, ""))
                    .toList();
            this.committed = Stream.of(OLD, RECENT, NEWEST)
                    .filter(entry -> !entry.isAheadOf(voters.get(leader).acknowledged)
                            && isMajority(voters.stream().filter(voter -> !entry.isAheadOf(voter.acknowledged))))
                    .reduce(LogPosition.START, LogPosition::max);
        }

        void check() {
            boolean copyExists = voters.stream().anyMatch(voter -> !committed.isAheadOf(voter.last));
            boolean lossIsEvident = isMajority(voters.stream().filter(voter -> !committed.isAheadOf(voter.atLeast)));
            for (var starting : voters) {
                // When
                suspects.add(new SuspectedLoss(starting.atLeast, starting.atMost, ""));
                var verdicts = review();
                var running = voters.subList(0, suspects.size());
                var winners = winners();

                // Then
                boolean all = running.size() == voters.size();
                if (copyExists || lossIsEvident || !all) {
                    assertTrue(winners.stream().noneMatch(committed::isAheadOf), this::toString);
                }
                boolean undamaged = voters.stream().allMatch(voter -> voter.last.equals(voter.acknowledged));
                boolean complete = voters.stream().anyMatch(voter -> voter.last.equals(NEWEST));
                if ((all && (undamaged || complete))
                        || isMajority(running.stream().filter(voter -> voter.atMost.equals(voter.last)))) {
                    assertTrue(!winners.isEmpty(), this::toString);
                }
                if (winners.isEmpty() && isMajority(running.stream())) {
                    var absent = new VotingRule.Absent(IntStream.range(running.size(), voters.size())
                            .boxed()
                            .toList());
                    assertTrue(
                            verdicts.stream()
                                    .anyMatch(verdict ->
                                            all ? verdict instanceof VotingRule.Lost : verdict.equals(absent)),
                            this::toString);
                }
            }
        }

        private List<VotingRule.Verdict> review() {
            var verdicts = new ArrayList<VotingRule.Verdict>();
            for (int id = 0; id < suspects.size(); id++) {
                if (isSuspect(id)) {
                    verdicts.add(VotingRule.review(
                            suspects.get(id),
                            IntStream.range(0, suspects.size())
                                    .mapToObj(this::report)
                                    .toList()));
                    if (verdicts.getLast() instanceof VotingRule.Complete(var at)) {
                        suspects.set(id, suspects.get(id).boundedBy(at));
                    }
                }
            }
            return verdicts;
        }

        private LogReport report(int id) {
            var last = voters.get(id).last;
            return new LogReport(
                    id,
                    last,
                    suspects.get(id).atLeast().max(last),
                    LogPosition.START,
                    id == leader && leaderRemembers && !isSuspect(id) ? TERM : 0,
                    0,
                    members);
        }

        private boolean isSuspect(int id) {
            return !votesFor(id, voters.get(id).last);
        }

        private boolean votesFor(int id, LogPosition candidate) {
            return !voters.get(id).last.isAheadOf(candidate) && VotingRule.allows(suspects.get(id), candidate);
        }

        private List<LogPosition> winners() {
            return IntStream.range(0, suspects.size())
                    .filter(id -> !isSuspect(id))
                    .mapToObj(id -> voters.get(id).last)
                    .filter(last -> isMajority(IntStream.range(0, suspects.size())
                            .filter(id -> votesFor(id, last))
                            .boxed()))
                    .toList();
        }

        private boolean isMajority(Stream<?> some) {
            return some.count() > voters.size() / 2;
        }

        @Override
        public String toString() {
            return voters + ", of which " + suspects.size() + " run; last leader: " + leader;
        }
    }
}
