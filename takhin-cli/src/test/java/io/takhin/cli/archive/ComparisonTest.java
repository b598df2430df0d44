package io.takhin.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"a":[{"b":1}]} | {"a":[{"b":1,"new":2}],"new":3} |
        {"a":{"b":1}}   | {"a":{}}                        | /a/b: was 1, is missing
        {"a":1}         | {"a":"1"}                       | /a: was 1, is "1"
        {"a":[1,2,3]}   | {"a":[1,3]}                     | /a/1: was 2, is 3
        {"a":[1,2]}     | {"a":[1]}                       | /a/1: was 2, is missing
        {"a":[1]}       | {"a":[1,1]}                     | /a/1: was missing, is 1
        {"a":[]}        | {}                              | /a: was [], is missing
        {"a":{}}        | {"a":[]}                        | /a: was {}, is []
        """)
    void acceptsNewMembersAndNoOtherDifference(String recorded, String shown, String difference) {
        // When
        var differences = Comparison.differences(Takhin.parse(recorded), Takhin.parse(shown));

        // Then
        assertEquals(difference == null ? List.of() : List.of(difference), differences);
    }
}
