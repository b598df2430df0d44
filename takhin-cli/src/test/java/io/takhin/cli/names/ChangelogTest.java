package io.takhin.cli.names;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChangelogTest {

    private static final Changelog CHANGELOG = new Changelog("""
        # Changelog

        ## [Unreleased]

        ### Upgrade steps

        - `a`, `b --c`: use `d` instead.
          - `e`: a detail of that step.
        - Replace `f`: it is gone.
        - `g`:

        ### Changed

        - `h`: is gone.

        ## [2.0.0] - 2027-02-01

        ### Upgrade steps

        - `i`: omit it.

        ## [1.0.0] - 2027-01-01

        ### Upgrade steps

        - `j`: omit it.
        """);

    @Test
    void countsOnlyTheNamesThatBeginAStepOfALaterRelease() {
        assertEquals(List.of("2.0.0", "1.0.0"), CHANGELOG.releases());
        assertEquals(Set.of("a", "b --c"), CHANGELOG.stepsAfter("2.0.0"));
        assertEquals(Set.of("a", "b --c", "i"), CHANGELOG.stepsAfter("1.0.0"));
    }

    @Test
    void saysWhatToWriteForABreakWithoutAStep() {
        // When
        var missing = CHANGELOG.missingSteps("2.0.0", Map.of("a", "is gone", "b", "is gone"));

        // Then
        assertEquals(
                List.of("Compared with release 2.0.0, `b` is gone. Undo that. If users gain from it, add this line to"
                        + " CHANGELOG.md instead, below \"## [Unreleased]\" and \"### Upgrade steps\":\n"
                        + "- `b`: WHAT USERS HAVE TO DO"),
                missing);
    }
}
