package io.takhin.cli.record.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.format.Format;
import io.takhin.cli.record.format.FormatWriter;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaId;
import io.takhin.common.schema.SchemaSource;
import io.takhin.common.schema.SchemaType;
import io.takhin.common.schema.SchemaVersion;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The registry has only the schema 7. */
class DecodingWriterTest {

    @ParameterizedTest
    @CsvSource({
        "00 00 00 00 07 00, 00 00 00 00 07 00, 30 30", // "0"
        "00 00 00 00 00 00 00 2a, 00 00 00 00 00 00 00 2a, 000000000000002a 000000000000002a",
        "00 00 01 9b 00 00 00 2a, 00 00 00 00 07 00, 0000019b0000002a 30",
    })
    void leavesNumbersUnchanged(String key, String value, String expected) {
        assertEquals(expected, written(key, value));
    }

    @Test
    void failsIfTheSchemaOfAValueIsMissing() {
        var e = assertThrows(TakhinException.class, () -> written("01", "00 00 00 00 08 00"));
        assertEquals(ErrorCode.NOT_FOUND, e.error().code());
    }

    private static String written(String key, String value) {
        var writer = new DecodingWriter(new FormatWriter(Format.parse("%k{hex} %v{hex}")), new OneSchema(), true);
        var record = new MutableRecord();
        record.key().set(HexFormat.ofDelimiter(" ").parseHex(key));
        record.value().set(HexFormat.ofDelimiter(" ").parseHex(value));
        var out = new ByteSink(16);
        writer.write(record, out);
        return new String(out.toByteArray(), StandardCharsets.US_ASCII);
    }

    private record OneSchema() implements SchemaSource {

        @Override
        public SchemaVersion schema(SchemaId id) {
            if (id.number() != 7) {
                throw TakhinException.of(ErrorCode.NOT_FOUND, "no such schema");
            }
            return version("number", 1);
        }

        @Override
        public SchemaVersion version(String subject, int number) {
            return new SchemaVersion(
                    subject, number, 7, null, SchemaType.AVRO, "\"int\"", List.of(), false, null, null);
        }
    }
}
