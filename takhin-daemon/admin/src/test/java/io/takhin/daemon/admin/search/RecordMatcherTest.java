package io.takhin.daemon.admin.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.admin.record.RecordFilter.Part;
import io.takhin.common.config.ClientPattern;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordMatcherTest {

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean matches(RecordMatcher matcher, String key, String value, Header... headers)
            throws InterruptedException {
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(0, bytes(key), bytes(value), headers));
        try (var _ = matcher.turn()) {
            boolean matches = matcher.matches(batch.records().iterator().next());
            assertTrue(!matches || matcher.mayMatch(batch.buffer().position(BatchFormat.RECORDS)));
            return matches;
        }
    }

    private static RecordFilter regex(String regex) {
        return new RecordFilter(null, null, regex, null, List.of(Part.VALUE));
    }

    @ParameterizedTest
    @CsvSource({
        "KEY, kä, true",
        "KEY, val, false",
        "VALUE, alu, true",
        "VALUE, name, false",
        "HEADERS, name, true",
        "HEADERS, trace, true",
        "HEADERS, nametrace, false"
    })
    void searchesOnlyTheChosenParts(Part part, String text, boolean expected) throws InterruptedException {
        var matcher = new RecordMatcher(new RecordFilter(null, text, null, null, List.of(part)));

        assertEquals(expected, matches(matcher, "käse", "value", new RecordHeader("name", bytes("trace"))));
    }

    @Test
    void findsAKeyOfAnyLength() throws InterruptedException {
        var key = "k".repeat(40_000);

        assertTrue(matches(new RecordMatcher(new RecordFilter(key, null, null, null, List.of())), key, "v"));
    }

    @Test
    void requiresAllConditions() throws InterruptedException {
        var matcher = new RecordMatcher(new RecordFilter("k", "x", "^\\{", "a=1", List.of()));

        assertTrue(matches(matcher, "k", "{\"a\":1,\"x\":2}"));
        assertFalse(matches(matcher, "kk", "{\"a\":1,\"x\":2}"));
        assertFalse(matches(matcher, "k", "{\"a\":1}"));
        assertFalse(matches(matcher, "k", " {\"a\":1,\"x\":2}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a.b=42    | {"x":{"b":1},"a":{"c":[42],"b":42}} | true
        a.b=42    | {"a":{"b":"42"}}                    | true
        a.b=4.5   | {"a":{"b":4.50}}                    | true
        a.b=40.0  | {"a":{"b":40}}                      | true
        a.b=4.5   | {"a":{"b":"4.50"}}                  | false
        a.b=42    | {"a.b":42}                          | true
        a.b=42    | {"a":[{"b":1},{"b":[7,42]}]}        | true
        a.b=42    | {"a":{"b":420}}                     | false
        a.b=42    | {"a":42,"b":42,"ab":42}             | false
        a.b=42    | {"a":{"b":{"c":42}}}                | false
        a.b=42    | {"x":{"a":{"b":42}}}                | false
        a.b=42    | a.b=42                              | false
        a.b=42    | [[42,                               | false
        a=42      | 42                                  | false
        a=x=y     | {"a":"x\\u003dy"}                   | true
        $.a.b=42  | {"a":{"b":42}}                      | true
        .a.b=42   | {"a":{"b":42}}                      | true
        a="x"     | {"a":"x"}                           | true
        a="x"     | {"a":"\\"x\\""}                     | true
        a="x"     | {"a":"xx"}                          | false
        a=x/y     | {"a":"x\\/y"}                       | true
        a=null    | {"a":null}                          | true
        a=1       | {"x":NaN,"y":-Infinity,"a":1}       | true
        ab=1      | {"a":{"":1,"b":1},"":{"ab":1}}      | false
        a[1].b=1  | {"a":[{"b":[2]},{"b":1}]}           | true
        a[0].b=1  | {"a":[{"b":[2]},{"b":1}]}           | false
        a[].b=1   | {"a":[{"b":[2]},{"b":1}]}           | true
        a[*][1]=1 | {"a":[[1],[0,1]]}                   | true
        a[0]=1    | {"a[0]":1}                          | true
        [1].a=1   | [{"a":0},{"a":1}]                   | true
        [0].a=1   | [{"a":0},{"a":1}]                   | false
        .[].a=1   | [{"a":0},{"a":1}]                   | true
        $[1].a=1  | [{"a":0},{"a":1}]                   | true
        $ref=1    | {"$ref":1}                          | true
        a="=1"    | {"a":"=1"}                          | true
        a[0]=1    | {"a":1}                             | false
        a[9]=1    | {"a":[1,                            | false
        """)
    void comparesAFieldOfJson(String field, String json, boolean expected) throws InterruptedException {
        assertEquals(
                expected, matches(new RecordMatcher(new RecordFilter(null, null, null, field, List.of())), "", json));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "a==1",
                "a!=1",
                "a>=1",
                "$..a=1",
                "a.*.b=1",
                "a[-1]=1",
                "a[0:2]=1",
                "$['a']=1",
                "a[?(@.b)]=1"
            })
    void refusesAFieldThatWouldSilentlyMatchNothing(String field) {
        var filter = new RecordFilter(null, null, null, field, List.of());

        var refusal = assertThrows(TakhinException.class, () -> new RecordMatcher(filter));

        assertEquals(ErrorCode.USAGE, refusal.error().code());
    }

    @Test
    void survivesDeepJsonAndLargeValues() throws InterruptedException {
        var matcher = new RecordMatcher(new RecordFilter(null, null, null, "a=1", List.of()));

        assertFalse(matches(matcher, "", "[".repeat(100_000) + "1"));
        assertTrue(matches(matcher, "", "{\"b\":\"" + "x".repeat(100_000) + "\",\"a\":1}"));
    }

    @Test
    void findsATextAcrossThePiecesOfALargeValue() throws InterruptedException {
        var matcher = new RecordMatcher(new RecordFilter(null, "needle", null, null, List.of()));

        for (int at = (16 << 10) - 10; at < (16 << 10) + 10; at++) {
            assertTrue(matches(matcher, "", "x".repeat(at) + "needle"), "at " + at);
            assertFalse(matches(matcher, "", "x".repeat(at) + "needl"), "at " + at);
        }
    }

    @Test
    void saysThatAValueIsTooLargeForAnExpression() throws InterruptedException {
        var matcher = new RecordMatcher(regex("a\\d"));

        assertFalse(matches(matcher, "", "b".repeat(5 << 20)));
        assertEquals(
                ErrorCode.BAD_DATA,
                assertThrows(TakhinException.class, () -> matches(matcher, "", "a1".repeat(3 << 20)))
                        .error()
                        .code());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        order-\\d+ failed: (t|r) ; order-1 failed: t ; order-1 failed. t
        a\\.bc?                  ; a.b               ; a-bc
        (?i)timeout|refu(s|t)ed  ; a TIMEOUT         ; accepted
        (?i)timeout|refu(s|t)ed  ; Refused           ; refined
        x(timeout|(?:refused))+  ; xrefused          ; xaccepted
        (timeout)?ab             ; ab                ; timeout
        [bc][,-]\\d{4}           ; c-4242            ; c-424x
        ^Müller$                 ; Müller            ; Muller
        """)
    void excludesBytesWithoutTheTextThatAnExpressionRequires(String regex, String match, String excluded) {
        var required = RequiredText.of(regex);

        assertTrue(required.holds(ByteBuffer.wrap(bytes(match))));
        assertFalse(required.holds(ByteBuffer.wrap(bytes(excluded))));
    }

    @Test
    void excludesStoredRecordsForEachKindOfSearch() {
        for (var filter : List.of(
                new RecordFilter("needle", null, null, null, List.of()),
                new RecordFilter(null, "needle", null, null, List.of()),
                new RecordFilter(null, null, "(needle)", null, List.of()),
                new RecordFilter(null, null, null, "a=needle", List.of()))) {
            var matcher = new RecordMatcher(filter);

            assertTrue(matcher.mayMatch(ByteBuffer.wrap(bytes("{\"a\":\"needle\"}"))));
            assertFalse(matcher.mayMatch(ByteBuffer.wrap(bytes("{\"a\":\"needl\\n\"}"))));
        }
    }

    @Test
    void findsASequenceExactlyWhereItIs() {
        var random = new Random(1);
        var letters = new String[] {"a", "a", "b", "ä"};
        for (int i = 0; i < 5000; i++) {
            var wanted = some(random, letters);
            var text = "-".repeat(i % 2 * (ByteSequence.PIECE_BYTES - 12))
                    + some(random, letters)
                    + some(random, letters)
                    + some(random, letters);

            var bytes = ByteBuffer.wrap(bytes(wanted + text)).position(bytes(wanted).length);
            var sets = ByteSequence.setsOf(wanted);
            sets.getFirst().set('z');

            assertEquals(text.contains(wanted), ByteSequence.of(sets).holds(bytes), wanted + " in " + text);
        }
    }

    @Test
    void theShortcutOfExpressionsLosesNoMatch() throws InterruptedException {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var tokens =
                "a a b b A k K ä 😀 2 , . * + ? | ( ( ) ) (?: (a|b) (ab) [ab] [a-k] \\w \\W \\s \\z \\n {1,} {0} {02} {17} (?i) [ ] [^ ^ $ { } {2} {0,1} \\ \\. \\d \\x61 \\b - \\Q \\E [:alpha:]"
                        .split(" ");
        var letters = "a a b b A B k K \u212a ä Ä 😀 2 , . { } ] -".split(" ");
        int matched = 0;
        for (int i = 0; i < Integer.getInteger("takhin.fuzz", 5000); i++) {
            var regex = (i % 4 == 0 ? "(?i)" : "") + some(random, tokens);
            if (ClientPattern.refusal(regex).isPresent()) {
                // Compiling it may never end.
                continue;
            }
            Pattern pattern;
            try {
                pattern = Pattern.compile(regex);
            } catch (PatternSyntaxException e) {
                continue;
            }
            var required = RequiredText.of(regex);
            for (int j = 0; j < 100; j++) {
                var text = some(random, letters);
                if (pattern.matcher(text).find()) {
                    matched++;
                    assertTrue(
                            required.holds(ByteBuffer.wrap(bytes(text))),
                            () -> "seed " + seed + ": " + regex + " in " + text);
                }
            }
        }
        assertTrue(matched > 1000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        E\\d+|[Ee]rror        ; error ; true
        (E\\d+|(?i:e)rror)    ; error ; true
        (?s)[Ee]rror|E\\d+    ; e42   ; false
        a\\|b                 ; a|b   ; true
        \\Qa|b\\E|x           ; a|b   ; true
        \\Qa|b                ; a|b   ; true
        [|]                   ; (?:)  ; false
        []|]                  ; (?:)  ; false
        [^]|]                 ; (?:)  ; true
        [[:digit:]\\]|]       ; (?:)  ; false
        """)
    void keepsTheCaseOfEachAlternativeAndBarsThatAreCharacters(String regex, String value, boolean expected)
            throws InterruptedException {
        assertEquals(expected, matches(new RecordMatcher(regex(regex)), "", value));
    }

    @Test
    void expressionsMatchWhatThoseOfJavaMatch() {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var atoms =
                "a A A b B [Aa] [Aa] [Bb] (?i:a) (?i:ab) A{2} [Aa]{2} a? A+ b* . \\d \\W [^a] [a|] \\| 😀 ^ $ (A|[Aa]b) (?:a|b)"
                        .split(" ");
        var letters = "a a A A b B 1 | 😀".split(" ");
        for (int i = 0; i < Integer.getInteger("takhin.fuzz", 1000); i++) {
            var regex = (i % 8 == 0 ? "(?i)" : "") + some(random, atoms) + "|" + some(random, atoms) + "|"
                    + some(random, atoms);
            var expected = java.util.regex.Pattern.compile(regex);
            var condition = new Regex(regex, () -> {});
            for (int j = 0; j < 50; j++) {
                var text = some(random, letters);
                assertEquals(
                        expected.matcher(text).find(),
                        condition.holds(ByteBuffer.wrap(bytes(text))),
                        () -> "seed " + seed + ": " + regex + " in " + text);
            }
        }
    }

    private static String some(Random random, String[] parts) {
        return random.ints(1 + random.nextInt(6), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining());
    }

    @Test
    void refusesInvalidAndHugeFilters() {
        for (var filter : List.of(
                regex("(a"),
                regex("(a)\\1"),
                regex("(?i)[^a-😀]"),
                regex("((a{1000}){1000}){1000}"),
                regex("(".repeat(20_000) + ")".repeat(20_000)),
                new RecordFilter(null, "x".repeat(1001), null, null, List.of()),
                new RecordFilter(null, null, null, "=1", List.of()),
                new RecordFilter(null, null, null, "a = 1", List.of()))) {
            assertEquals(
                    ErrorCode.USAGE,
                    assertThrows(TakhinException.class, () -> new RecordMatcher(filter))
                            .error()
                            .code());
        }
    }

    @Test
    void checksTheTimeForShortValuesToo() {
        var matcher = new RecordMatcher(regex("[^a]"), Duration.ofSeconds(-1));

        var refusal = assertThrows(TakhinException.class, () -> matches(matcher, "", "a"));

        assertEquals(ErrorCode.REFUSED, refusal.error().code());
    }

    @Test
    void endsAnExpressionThatTakesTooLong() {
        // Given: many minutes of work
        var matcher = new RecordMatcher(regex("(?:.{0,999}){10}[^a]"), Duration.ofMillis(50));

        // When
        var refusal = assertThrows(TakhinException.class, () -> matches(matcher, "", "a".repeat(4 << 20)));

        // Then
        assertEquals(ErrorCode.REFUSED, refusal.error().code());
    }
}
