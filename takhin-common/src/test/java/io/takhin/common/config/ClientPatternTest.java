package io.takhin.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientPatternTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000})\\Q\\E{1000})\\Q\\E{1000}",
                "((a{1000})(?i){1000})(?s){1000}",
                "(a{1000})?\\Q\\E{1000}"
            })
    void refusesARepetitionAfterSomethingEmpty(String regex) {
        assertTrue(ClientPattern.refusal(regex).orElseThrow().contains("repetitions written out"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(?i)\\x{1c80}",
                "(?si:\\x{0001C88})",
                "(?i)[\\x{100}-\\x{ffff}]",
                "(?i)[a-語]",
                "(?i)[a-\\語]",
                "(?i)ᲀ"
            })
    void refusesWhatTheCompilerWouldFoldForEver(String regex) {
        assertTrue(ClientPattern.refusal(regex).orElseThrow().contains("U+1C80"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[\\x{100}-\\x{ffff}]",
                "(?i)[а-я]+語",
                "(?i)[一-龥]",
                "(?i)[^a]\\pL\\W\\S[[:^alpha:]]",
                "(?i)order-\\d{1,9}"
            })
    void acceptsWhatCompiles(String regex) {
        assertEquals(Optional.empty(), ClientPattern.refusal(regex));
        assertEquals(regex, com.google.re2j.Pattern.compile(regex).pattern());
    }

    @Test
    void acceptsNoExpressionThatCompilesToALargeProgram() {
        var random = new Random(1);
        var parts = List.of("", "a", "|", "()", "[a-z]", "\\b", "^", "(?:)", "a*");
        for (int i = 0; i < 2000; i++) {
            var regex = parts.get(random.nextInt(parts.size()));
            for (int level = random.nextInt(6); level > 0; level--) {
                int groups = 1 + random.nextInt(3) * random.nextInt(20);
                regex = "(".repeat(groups) + regex + ")".repeat(groups) + "{"
                        + (1 + random.nextInt(10) * random.nextInt(10)) + "}";
            }
            if (ClientPattern.refusal(regex).isEmpty()) {
                assertTrue(com.google.re2j.Pattern.compile(regex).programSize() <= 5 * ClientPattern.CHARS_MAX, regex);
            }
        }
    }
}
