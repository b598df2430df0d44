package io.takhin.cli.record.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.Window;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonlReaderTest {

    @Test
    void readsMembersInAnyOrderWithBlanksAndEscapes() throws IOException {
        // Given
        var line = " { \"headers\" : [ [ \"a\" , null ] , [\"a\",{\"b64\":\"/wA=\"}] ]"
                + " ,\"value\":{\"utf8\":\"x\\u00e4\\ud83d\\ude00\\n"
                + "\"},\"timestamp\":17,\"partition\":2,\"offset\":9,\"timestampType\":\"append\",\"topic\":\"t\"}"
                + " \n";

        // When
        var record = read(line);

        // Then
        assertEquals("xä😀\n", record.value().text());
        assertTrue(record.key().isNull());
        assertEquals(2, record.headerCount());
        assertTrue(record.headerValue(0).isNull());
        assertEquals(2, record.headerValue(1).length());
        assertEquals(17, record.timestampMs());
        assertEquals(2, record.partition());
        assertEquals("t", record.topic().text());
    }

    @Test
    void readsNamesOfHeadersThatAreNotUtf8AsTheyAreWritten() throws IOException {
        // Given
        var record = new MutableRecord();
        record.partition(0);
        record.value().set(new byte[0]);
        int index = record.addHeader();
        record.headerName(index).set(new byte[] {'n', (byte) 0xff});
        record.headerValue(index).setNull();
        var out = new ByteSink(16);

        // When
        new JsonlWriter().write(record, out);

        // Then
        var line = new String(out.toByteArray(), StandardCharsets.UTF_8);
        assertTrue(line.contains("\"headers\":[[{\"b64\":\"bv8=\"},null]]"), line);
        assertArrayEquals(
                record.headerName(index).copy(), read(line).headerName(0).copy());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}|0|a record without \"value\"; write null for none",
                "[]|0|expected '{'",
                "{\"value\":\"x\"}|9|expected {\"utf8\":...}, {\"b64\":...} or null",
                "{\"vlaue\":null}|1|unknown member \"vlaue\"",
                "{\"value\":null,\"value\":null}|21|Duplicate Object property \"value\"",
                "{\"value\":null|13|the line ends within the record",
                "{\"value\":null} x|15|expected the end of the line",
                "{\"value\":{\"b64\":\"????\"}}|16|invalid base64: Illegal base64 character 3f",
                "{\"value\":{\"utf8\":\"\\ud800\"}}|17|half a surrogate pair",
                "{\"value\":{\"utf8\":\"\\x\"}}|19|Unrecognized character escape 'x' (code 120)",
                "{\"value\":null,\"partition\":-1}|14|invalid partition",
                "{\"value\":null,\"timestamp\":99999999999999999999}|26|the number is too large",
            })
    void saysWhereALineIsWrong(String line, int position, String problem) {
        var e = assertThrows(BadRecordException.class, () -> read(line + "\n"));
        assertEquals(problem, e.getMessage());
        assertEquals(position, e.position());
    }

    private static MutableRecord read(String line) throws IOException {
        var window = new Window(new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8)), 1 << 20);
        var record = new MutableRecord();
        window.fill();
        assertTrue(new JsonlReader().read(window, record));
        return record;
    }
}
