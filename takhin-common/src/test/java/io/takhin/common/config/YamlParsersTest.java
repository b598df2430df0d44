package io.takhin.common.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;

/** Users' files mean what they meant to the first release, which read them with Jackson 2. */
class YamlParsersTest {

    private static final List<String> REFUSED = List.of("refused");

    private static final List<String> PARTS = List.of(
            "0",
            "0",
            "1",
            "7",
            "8",
            "59",
            "_",
            ".",
            "-",
            "+",
            ":",
            "e",
            "E",
            "x",
            "b",
            "o",
            "F",
            "inf",
            "NaN",
            "~",
            "yes",
            "Yes",
            "yES",
            "NO",
            "on",
            "Off",
            "y",
            "n",
            "true",
            "FALSE",
            "null",
            "Null",
            "nULL",
            " ",
            "#",
            "ß",
            "😀",
            "2024-01-31",
            "<<",
            "=",
            "${HOME}");

    private static List<String> tokens(String yaml) {
        var tokens = new ArrayList<String>();
        try (var in = YamlParsers.of(yaml.getBytes(UTF_8), 8)) {
            for (var token = in.nextToken(); token != null; token = in.nextToken()) {
                tokens.add(token.id() + " " + (token.isNumeric() ? in.getNumberValue() : in.getString()));
            }
            return tokens;
        } catch (JacksonException e) {
            return REFUSED;
        }
    }

    private static List<String> tokensOfFirstRelease(String yaml) {
        var tokens = new ArrayList<String>();
        try (var in = new YAMLFactory().createParser(yaml.getBytes(UTF_8))) {
            for (var token = in.nextToken(); token != null; token = in.nextToken()) {
                tokens.add(token.id() + " " + (token.isNumeric() ? in.getNumberValue() : in.getText()));
            }
            return tokens;
        } catch (IOException e) {
            return REFUSED;
        }
    }

    private static void assertAsInFirstRelease(String yaml) {
        var before = tokensOfFirstRelease(yaml);
        if (!before.equals(REFUSED)) {
            assertEquals(before, tokens(yaml), yaml);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "off, VALUE_FALSE",
        "yes, VALUE_TRUE",
        "\"yes\", VALUE_STRING",
        "010, VALUE_NUMBER_INT",
        "1_000, VALUE_NUMBER_INT",
        "1e3, VALUE_NUMBER_FLOAT",
        "~, VALUE_NULL",
        "0o17, VALUE_STRING"
    })
    void readsScalarsAsYaml11Does(String scalar, String type) {
        try (var in = YamlParsers.of(scalar.getBytes(UTF_8), 8)) {
            assertEquals(type, in.nextToken().name());
        }
    }

    @Test
    void readsRandomScalarsAsTheFirstReleaseDid() {
        var random = new Random(Long.getLong("takhin.seed", 1));
        for (int i = 0; i < 20_000; i++) {
            var scalar = Stream.generate(() -> PARTS.get(random.nextInt(PARTS.size())))
                    .limit(1 + random.nextInt(4))
                    .collect(Collectors.joining());
            assertAsInFirstRelease("key: " + (i % 10 == 0 ? "'" + scalar + "'" : scalar) + "\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFa: 1\r\nb: [x, y]\r\n",
                "a: 1\rb: 2\r",
                "---\na:\nb: ''\n...\n",
                "%YAML 1.1\n---\na: on\n",
                "a: x\ty\n",
                "a: {b: c, d: [1, 2,], e: }\n",
                "a: [h1:7070, http://h/x]\n",
                "{\"a\":1,\"b\":[true,null]}",
                "a: |\n  x\n  y\nb: >-\n  x\n  y\n",
                "a: \"\\t\\x41\\u00e9\\U0001F600\\e\\0\\_\\N\\ \\\"\"\n",
                "a: !!str 1\nb: !!int '1'\nc: !!bool yes\nd: &name x\n",
                "a:\n- b: 1\n  c: 2\n-\n- - x\n",
                "# only a comment",
                ""
            })
    void readsDocumentsAsTheFirstReleaseDid(String yaml) {
        assertEquals(tokensOfFirstRelease(yaml), tokens(yaml));
    }

    @Test
    void readsCharactersOfFourBytesAtEveryPositionOfItsBuffers() {
        for (int before = 1000; before < 1040; before++) {
            assertAsInFirstRelease("a: " + "x".repeat(before) + "😀".repeat(5000) + "\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: 1\na: 2\n", "a: &x 1\nb: *x\n", "[[[[[[[[[1]]]]]]]]]"})
    void refusesDuplicateKeysAliasesAndDeepNesting(String yaml) {
        assertEquals(REFUSED, tokens(yaml));
    }
}
