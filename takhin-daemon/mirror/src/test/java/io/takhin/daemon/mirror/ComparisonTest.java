package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {

    private static final long END = 4;

    /** A log with a word for each offset: KEY=VALUE, KEY= for a tombstone, or a dash for a gap. */
    private static RecordCursor log(String words) {
        var records = words.split(" ", -1);
        return new RecordCursor(
                from -> {
                    int at = (int) from;
                    while (records[at].equals("-")) {
                        at++;
                    }
                    var parts = records[at].split("=", -1);
                    var record = new SimpleRecord(
                            1,
                            parts[0].getBytes(StandardCharsets.UTF_8),
                            parts[1].isEmpty() ? null : parts[1].getBytes(StandardCharsets.UTF_8));
                    return MemoryRecords.withRecords(at, Compression.NONE, record)
                            .buffer();
                },
                0,
                _ -> false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a=1 b=1 a=2 c=1 | a=1 b=1 a=2 c=1     | false |
        a=1 b=9 a=2 c=1 | a=1 b=1 a=2 c=1     | false | the records at offset 1 differ in their value
        - b=1 a=2 c=1   | a=1 b=1 a=2 c=1     | false | the record at offset 0 exists only at the source
        - b=1 a=2 c=1   | a=1 b=1 a=2 c=1     | true  |
        a=1 b=1 a= c=1  | - b=1 - c=1         | true  |
        a=1 b=1 d=1 c=1 | - b=1 d=1 c=1 a=2   | true  |
        a=1 b=1 d=1 c=1 | - b=1 d=1 c=1 e=2   | true  | the record at offset 0 exists only here, and no later record has its key
        a=1 - a=2 c=1   | a=1 b=1 a=2 c=1     | true  | the record at offset 1 exists only at the source, and no later record has its key
        a=1 b=1 - c=1   | - b=1 a= c=1        | true  | the record at offset 0 exists only here, and no later record has its key
        """)
    void acceptsOnlyWhatCompactionExplains(String here, String there, boolean compacted, String difference)
            throws IOException {
        // Given
        var comparison = new Comparison(log(here), log(there), END, compacted, Comparison.WAITING_MAX);

        // When
        assertTrue(comparison.run(System.nanoTime() + TimeUnit.HOURS.toNanos(1), () -> there.split(" ", -1).length));

        // Then
        assertEquals(difference, comparison.difference());
    }

    @Test
    void findsTheSameInSeveralPassesAsInOne() {
        Seeds.byDefault(1, 50).forEach(seed -> {
            // Given 40 keys that were written twice, with one side compacted, which may have lost a key
            var random = new Random(seed);
            int lost = random.nextInt(80);
            var whole =
                    IntStream.range(0, 81).mapToObj(at -> at % 40 + "=" + at).collect(Collectors.joining(" "));
            var compacted = IntStream.range(0, 81)
                    .mapToObj(at -> at < 40 || at == lost ? "-" : at % 40 + "=" + at)
                    .collect(Collectors.joining(" "));
            var comparison = new Comparison(log(whole), log(compacted), 81, true, 1 + random.nextInt(8));

            // When
            assertTrue(comparison.run(System.nanoTime() + TimeUnit.MINUTES.toNanos(1), () -> 81));

            // Then
            assertEquals(
                    lost > 40
                            ? "the record at offset " + lost + " exists only here, and no later record has its key"
                            : null,
                    comparison.difference());
            assertEquals(lost >= 40 ? 40 : 41, comparison.equal());
        });
    }
}
