package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadinessTest {
    private static final NamedPartition INPUT = new NamedPartition("inputs", 0);
    private static final TopicPartition OUTPUT = new TopicPartition("results", 0);
    private static final Readiness READINESS = new Readiness(Set.of("inputs"), Set.of(), Set.of(), "a lag");

    private static Map<NamedPartition, Committed> at(long offset) {
        return Map.of(INPUT, new Committed(INPUT, offset));
    }

    /**
     * A job writes one result for each input, while its output is copied with any lag, and the metadata leader changes.
     */
    @Test
    void anOffsetNeverRunsAheadOfTheCopiedResults() {
        Seeds.byDefault(1, 200).forEach(seed -> {
            // Given
            var random = new Random(seed);
            var covered = new CoveredOffsets();
            Map<NamedPartition, Committed> here = Map.of();
            long committed = 0;
            long copied = 0;
            for (int round = 0; round <= 100; round++) {
                // When
                committed += random.nextInt(5);
                long written = committed + random.nextInt(2);
                copied = Math.max(copied, round == 100 ? written : Math.min(written, copied + random.nextInt(5)));
                covered = random.nextInt(20) == 0 ? new CoveredOffsets() : covered;
                advance(covered, committed, written, copied);
                var input = new Application.Copied(
                        new Committed(INPUT, committed),
                        0,
                        1000,
                        committed,
                        covered.of("job").get(INPUT),
                        OptionalLong.empty());
                var verdict = READINESS.decide(new Application(
                        "job", Application.Activity.STOPPED, List.of(input), Application.Presence.NEVER, here));

                // Then
                long offset = verdict.offsets().getFirst().offset();
                assertTrue(offset <= copied, "it skips inputs");
                assertTrue(here.isEmpty() || offset >= here.get(INPUT).offset(), "it moves back");
                assertTrue(
                        offset == committed || verdict.result().orElseThrow().problem() != null,
                        "it is ready too early");
                assertTrue(copied < written || verdict.result().orElseThrow().problem() == null, "it is not ready");
                here = at(offset);
            }
            assertEquals(at(committed), here);
        });
    }

    /** The job is also set back, and may have continued by the next look. The latest result of each input counts. */
    @Test
    void anOffsetThatWasSetBackNeverRunsAheadOfTheRepeatedResults() {
        Seeds.byDefault(1, 200).forEach(seed -> {
            // Given, for each processed input, the end of the output after its result
            var resultEnds = new ArrayList<Long>();
            var random = new Random(seed);
            var covered = new CoveredOffsets();
            var copied = new AtomicLong();
            long written = 0;
            long offset = 0;
            for (int round = 0; round <= 100; round++) {
                // When
                int committed = resultEnds.size() + random.nextInt(5);
                if (!resultEnds.isEmpty() && random.nextInt(10) == 0) {
                    committed = random.nextInt(resultEnds.size());
                    resultEnds
                            .subList(random.nextInt(committed + 1), resultEnds.size())
                            .clear();
                }
                while (resultEnds.size() < committed) {
                    resultEnds.add(++written);
                }
                copied.set(round == 100 ? written : Math.min(written, copied.get() + random.nextInt(6)));
                covered.observe(Map.of("job", at(committed)));
                boolean endsAreKnown = round == 100 || random.nextInt(4) > 0;
                if (endsAreKnown) {
                    advance(covered, committed, written, copied.get());
                }
                var input = new Application.Copied(
                        new Committed(INPUT, committed),
                        0,
                        1000,
                        committed,
                        covered.of("job").get(INPUT),
                        OptionalLong.of(offset));
                var verdict = READINESS.decide(new Application(
                        "job", Application.Activity.STOPPED, List.of(input), Application.Presence.NEVER, at(offset)));

                // Then
                offset = verdict.offsets().getFirst().offset();
                assertTrue(
                        resultEnds.subList(0, (int) offset).stream().allMatch(end -> end <= copied.get()),
                        "it skips inputs");
                assertEquals(offset == committed, verdict.result().orElseThrow().problem() == null);
            }
            assertEquals(resultEnds.size(), offset);
        });
    }

    @Test
    void offsetsAdvanceAlthoughTheCopyNeverCatchesUp() throws IOException {
        // Given
        var covered = new CoveredOffsets();

        // When
        for (long end = 1; end <= 100; end++) {
            long copied = end - 5;
            covered.advance(
                    new CoveredOffsets.Checkpoint(Map.of("job", at(end)), Map.of(OUTPUT, end)),
                    ends -> Optional.of(OUTPUT).filter(_ -> copied < ends.get(OUTPUT)));
        }

        // Then
        assertEquals(at(91), covered.of("job"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isNoLongerReadyWhileItsOutputIsAddedOrCopiedAgain(boolean wasCopied) throws IOException {
        // Given
        var covered = new CoveredOffsets();
        var offsets = Map.of("job", at(100));
        covered.advance(
                new CoveredOffsets.Checkpoint(offsets, wasCopied ? Map.of(OUTPUT, 100L) : Map.of()),
                _ -> Optional.empty());

        // When
        covered.advance(
                new CoveredOffsets.Checkpoint(offsets, Map.of(OUTPUT, 100L)),
                ends -> Optional.of(OUTPUT).filter(ends::containsKey));
        var input = new Application.Copied(
                new Committed(INPUT, 100), 0, 100, 100, covered.of("job").get(INPUT), OptionalLong.of(100));
        var result = READINESS
                .decide(new Application(
                        "job", Application.Activity.STOPPED, List.of(input), Application.Presence.NEVER, at(100)))
                .result()
                .orElseThrow();

        // Then
        assertEquals(ConsumerGroupResult.State.INCOMPLETE, result.state());
        assertTrue(result.problem().contains("may skip inputs"), result::problem);
    }

    @ParameterizedTest
    @EnumSource
    void isReadyOnlyWhenItHasStopped(Application.Activity activity) {
        // Given
        var app = new Application(
                "job",
                activity,
                List.of(Application.Copied.complete(new Committed(INPUT, 4), null)),
                Application.Presence.NEVER,
                Map.of());

        // When, Then
        assertEquals(
                activity == Application.Activity.STOPPED,
                READINESS.decide(app).result().orElseThrow().problem() == null);
    }

    @Test
    void waitsForTwoIntervalsOfAConsumerGroupThatCommitsWithoutMembers() {
        // When
        var found = CommitHistory.NONE.next(at(1), 0);
        var running = found.next(at(2), 20_000).next(at(3), 80_000).next(at(3), 100_000);

        // Then
        assertEquals(CommitHistory.QUIET_MS, found.stoppedMs());
        assertEquals(200_000, running.stoppedMs());
        assertEquals(0, CommitHistory.MEMBERS.next(at(1), 0).stoppedMs());
    }

    @Test
    void aStoppedConsumerGroupLacksItsOffsetUntilTheAddedTopicIsCopied() {
        // Given
        var there = new Committed(INPUT, 60);
        var other = new NamedPartition("moved", 0);
        Function<Application.Input, Readiness.Verdict> decide = input -> READINESS.decide(new Application(
                "job",
                Application.Activity.STOPPED,
                List.of(input),
                Application.Presence.STOPPED,
                Map.of(other, new Committed(other, 1))));

        // When
        var lagging = decide.apply(new Application.Copied(there, 0, 10, 60, null, OptionalLong.empty()));
        var copied = decide.apply(Application.Copied.complete(there, null));

        // Then
        assertEquals(
                ConsumerGroupResult.State.MISSING,
                lagging.result().orElseThrow().state());
        assertEquals(
                ConsumerGroupResult.State.LOCAL, copied.result().orElseThrow().state());
        assertEquals(List.of(there), copied.offsets());
    }

    @Test
    void isNotReadyAfterItWasSetBackInAPromotedTopic() {
        // Given
        var input = new Application.Promoted(new Committed(INPUT, 20));

        // When
        var verdict = READINESS.decide(new Application(
                "job", Application.Activity.STOPPED, List.of(input), Application.Presence.NEVER, at(100)));

        // Then
        assertTrue(verdict.result().orElseThrow().problem().contains("would skip offsets 20 to 99"));
    }

    private static void advance(CoveredOffsets covered, long committed, long written, long copied) throws IOException {
        covered.advance(
                new CoveredOffsets.Checkpoint(Map.of("job", at(committed)), Map.of(OUTPUT, written)),
                ends -> Optional.of(OUTPUT).filter(_ -> copied < ends.get(OUTPUT)));
    }

    @Test
    void anApplicationWhoseRecordsHaveUnknownSchemasIsNotReady() {
        var input = Application.Copied.complete(new Committed(INPUT, 4), "no schema");
        for (var presence : List.of(Application.Presence.NEVER, Application.Presence.RUNNING)) {
            var app = new Application(
                    "app", Application.Activity.STOPPED, List.of(input), presence, Map.of(INPUT, input.there()));
            assertEquals(
                    "no schema", READINESS.decide(app).result().orElseThrow().problem());
        }
    }
}
