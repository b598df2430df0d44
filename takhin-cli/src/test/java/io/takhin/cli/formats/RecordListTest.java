package io.takhin.cli.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.formats.Format.Use;
import io.takhin.common.json.Since;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Plants changes in a record of level 1, in a release with level 2. */
class RecordListTest {

    private static final String NEEDS_LEVEL = " is new: name its feature level in @Since, above 1 and at most"
            + " FeatureLevel.NEWEST, and write it only from that level on";
    private static final String KEEP = ": keep it as it was, or declare its migration";

    record Vote(int term, @Nullable String doubt) {}

    private static List<String> problems(Use use, Class<?> before, Class<?> after, String... migrated) {
        var released = RecordList.of(1, List.of(new Format("vote", use, before)));
        var formats = List.of(new Format("vote", use, after));
        return RecordList.of(2, formats).problemsWith(RecordList.parse(released.lines()), formats, Set.of(migrated));
    }

    @Test
    void findsARenamedMemberUnlessItHasAMigration() {
        record Renamed(int term, @Since(2) @Nullable String suspectedLoss) {}

        assertEquals(List.of("vote.doubt is missing" + KEEP), problems(Use.STORED, Vote.class, Renamed.class));
        assertEquals(List.of(), problems(Use.STORED, Vote.class, Renamed.class, "vote.doubt"));
    }

    @Test
    void findsAnotherTypeOrPresence() {
        record Changed(long term, String doubt) {}

        assertEquals(
                List.of(
                        "vote.doubt was text OPTIONAL and is text REQUIRED" + KEEP,
                        "vote.term was int DEFAULTED and is long DEFAULTED" + KEEP),
                problems(Use.REPLY, Vote.class, Changed.class));
    }

    @Test
    void findsNewMembersThatAreWrittenBelowTheirLevel() {
        record Grown(
                int term,
                @Nullable String doubt,
                @Since(2) boolean always,
                @Since(2) @Nullable Vote gated,
                @Since(1) @Nullable String released,
                @Nullable String ungated,
                @Since(3) @Nullable String unreachable) {}

        for (var use : List.of(Use.STORED, Use.REQUEST)) {
            assertEquals(
                    List.of(
                            "vote.always is new: make it @Nullable, so that it is omitted below its level",
                            "vote.released" + NEEDS_LEVEL,
                            "vote.ungated" + NEEDS_LEVEL,
                            "vote.unreachable" + NEEDS_LEVEL),
                    problems(use, Vote.class, Grown.class));
        }
    }

    @Test
    void aReplyMayGetMembersThatEarlierReleasesCanOmit() {
        record Grown(
                int term,
                @Nullable String doubt,
                boolean defaulted,
                @Nullable String optional,
                String required) {}

        assertEquals(
                List.of("vote.required is new: make it @Nullable, because earlier releases do not send it"),
                problems(Use.REPLY, Vote.class, Grown.class));
    }

    sealed interface Before {
        enum Kind {
            YES
        }

        record Cast(List<Before.Kind> kinds) implements Before {}

        record Revoke(int term) implements Before {}
    }

    sealed interface After {
        enum Kind {
            @Since(2)
            GATED,
            YES,
            UNGATED
        }

        record Cast(List<After.Kind> kinds) implements After {}

        record Withdraw(int term) implements After {}

        @Since(2)
        record Gated(String required) implements After {}
    }

    @Test
    void findsRenamedTypesAndUngatedConstantsAlsoInReplies() {
        assertEquals(
                List.of(
                        "vote:revoke is missing" + KEEP,
                        "vote:cast.kinds=ungated" + NEEDS_LEVEL,
                        "vote:withdraw" + NEEDS_LEVEL),
                problems(Use.REPLY, Before.class, After.class));
    }

    @Test
    void findsAnotherOrderOfConstantsThatAreStoredAsNumbers() {
        assertEquals(
                List.of("vote=yes was #0 CHOICE and is #1 CHOICE" + KEEP, "vote=ungated" + NEEDS_LEVEL),
                problems(Use.STORED, Before.Kind.class, After.Kind.class));
    }
}
