package io.takhin.schema.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Texts have single quotes for double ones. */
class PayloadFormatTest {

    private static final String ORDER = """
        {'type':'record','name':'Order','namespace':'shop','fields':[
          {'name':'id','type':'int'},
          {'name':'note','type':['null','string']},
          {'name':'price','type':{'type':'fixed','name':'P','size':4,'logicalType':'decimal','precision':6,'scale':2},'default':'0000'},
          {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'},'default':0},
          {'name':'state','type':{'type':'enum','name':'State','symbols':['NEW','PAID']},'default':'NEW'}]}\
        """;

    private static final String PROTO = """
        syntax = 'proto3'; package shop;
        import 'google/protobuf/any.proto'; import 'google/protobuf/timestamp.proto'; import 'google/type/date.proto';
        message First { int32 n = 1; repeated sint64 all = 2; }
        message Outer { message Inner { string text = 1; google.protobuf.Timestamp at = 2; google.type.Date day = 3; } google.protobuf.Any any = 1; }
        """;

    private static ParsedSchema parse(SchemaType type, String text) {
        return ParsedSchema.parse(type, text.replace('\'', '"'), Map.of());
    }

    private static byte[] bytes(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static String decoded(PayloadFormat format, byte[] payload) {
        format.check(payload, 0);
        return format.toJson(payload, 0, Integer.MAX_VALUE).replace('"', '\'');
    }

    private static void assertRefused(String reason, Executable attempt) {
        var message = String.valueOf(
                assertThrows(IllegalArgumentException.class, attempt).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void encodesWhatItHasDecodedAsAvroDoes() throws IOException {
        var schema = (AvroSchema) parse(SchemaType.AVRO, """
            {'type':'record','name':'All','fields':[{'name':'b','type':'boolean'},{'name':'i','type':'int'},{'name':'l','type':'long'},
              {'name':'f','type':'float'},{'name':'d','type':'double'},{'name':'y','type':'bytes'},{'name':'s','type':'string'},
              {'name':'x','type':{'type':'fixed','name':'X','size':3}},{'name':'e','type':{'type':'enum','name':'E','symbols':['A','B']}},
              {'name':'a','type':{'type':'array','items':['null','long',{'type':'record','name':'R','fields':[{'name':'n','type':'null'}]}]}}]}\
            """);
        var format = schema.payloads();
        for (var datum : new RandomData(schema.schema(), 500, 1L)) {
            var written = new ByteArrayOutputStream();
            new GenericDatumWriter<>(schema.schema())
                    .write(datum, EncoderFactory.get().directBinaryEncoder(written, null));
            var json = format.toJson(written.toByteArray(), 0, Integer.MAX_VALUE);
            assertArrayEquals(
                    written.toByteArray(), format.encoder(null).apply(json.getBytes(StandardCharsets.UTF_8)), json);
        }
    }

    @Test
    void acceptsTheJsonThatPeopleWriteForAvro() {
        var format = parse(SchemaType.AVRO, ORDER).payloads();
        assertEquals(
                "{'id':1,'note':'a','price':-12.50,'at':1000,'state':'NEW'}",
                decoded(
                        format,
                        format.encoder(null)
                                .apply(
                                        bytes(
                                                "{'id':1,'note':{'string':'a'},'price':-12.5,'at':'1970-01-01T01:00:01+01:00'}"))));
        var text = parse(SchemaType.AVRO, "'string'").payloads();
        assertArrayEquals(
                text.encoder(null).apply(bytes("'order-1'")), text.encoder(null).apply(bytes("order-1")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{}|Order.id: the field is missing",
                "{'id':1,'nte':'x'}|Order.nte: the schema has no such field",
                "{'id':2147483648}|Order.id: expected int",
                "{'id':1.5}|Order.id: expected int",
                "{'id':'1'}|Order.id: expected int",
                "{'id':1,'note':5}|Order.note: expected string",
                "{'id':1,'price':1.234}|2 of them after the point",
                "{'id':1,'price':1e999999999}|exponent",
                "{'id':1,'at':'1970-01-01T00:00:00.0001Z'}|timestamp-millis",
                "{'id':1,'state':'new'}|one of NEW, PAID",
                "{'id':1} {'id':2}|invalid JSON"
            })
    void namesTheFieldOfAvroThatDoesNotMatch(String json, String reason) {
        assertRefused(
                reason,
                () -> parse(SchemaType.AVRO, ORDER).payloads().encoder(null).apply(bytes(json)));
    }

    @ParameterizedTest
    @CsvSource({"'', ends too early", "0261ff, more bytes", "02ff, not UTF-8", "feffffff0f, announces"})
    void findsMalformedAvro(String hex, String reason) {
        assertRefused(
                reason,
                () -> parse(SchemaType.AVRO, "'string'")
                        .payloads()
                        .check(HexFormat.of().parseHex(hex), 0));
    }

    @Test
    void encodesAnyMessageOfProtobufWithItsIndexes() {
        var format = parse(SchemaType.PROTOBUF, PROTO).payloads();
        var json = "{'text':'a=<b>','at':'2027-01-05T10:00:00Z','day':{'year':2027,'month':0,'day':0}}";
        var nested = format.encoder("Outer.Inner").apply(bytes(json));

        assertEquals("040200", HexFormat.of().formatHex(nested, 0, 3));
        assertEquals("{'@type':'shop.Outer.Inner'," + json.substring(1), decoded(format, nested));
        assertArrayEquals(nested, format.encoder(null).apply(bytes(decoded(format, nested))));
        assertRefused("not a shop.First", () -> format.encoder("First").apply(bytes(decoded(format, nested))));
        assertEquals(
                "00080712020102", HexFormat.of().formatHex(format.encoder(null).apply(bytes("{'n':7,'all':[-1,1]}"))));
        assertRefused("only shop.First, shop.Outer, shop.Outer.Inner", () -> format.encoder("Second"));
        assertRefused("Cannot find field: m", () -> format.encoder(null).apply(bytes("{'m':1}")));
    }

    @Test
    void keepsAnAnyOfAnUnknownType() {
        var format = parse(SchemaType.PROTOBUF, PROTO).payloads();
        var payload = HexFormat.of().parseHex("02020a090a03782f5912020801");
        var json = "{'@type':'shop.Outer','any':{'@type':'x/Y/google.protobuf.BytesValue','value':'CAE='}}";

        assertEquals(json, decoded(format, payload));
        assertArrayEquals(payload, format.encoder(null).apply(bytes(json)));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void evaluatesNoPatternThatRepeatsWithoutEnd() {
        var format = parse(SchemaType.JSON, "{'pattern':'^((((){999}){999}){999}){999}$'}")
                .payloads();
        assertRefused("evaluate the pattern", () -> format.check(bytes("''"), 0));
    }

    @Test
    void keepsANegativeZero() {
        var format = parse(SchemaType.AVRO, "'double'").payloads();
        assertEquals("-0.0", decoded(format, format.encoder(null).apply(bytes("-0.0"))));
    }

    /** No number in a schema or a record takes minutes, whichever keyword meets it. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void endsForEveryKeywordWithExtremeNumbers() {
        var numbers = List.of("1", "0.01", "1e999", "1e99999999", "1e-99999999", "-1e2147483647", "9".repeat(999));
        int accepted = 0;
        for (var keyword : List.of(
                "'enum':[#]",
                "'const':#",
                "'multipleOf':#",
                "'maximum':#",
                "'maxLength':#",
                "'type':'integer'",
                "'uniqueItems':true")) {
            for (var own : numbers) {
                for (var value : numbers) {
                    var rule = keyword.replace("#", own);
                    try {
                        var format = parse(
                                        SchemaType.JSON,
                                        "{'anyOf':[{'type':'array'," + rule + "},{'items':{" + rule + "}}]}")
                                .payloads();
                        format.check(bytes("[" + value + "," + value + "]"), 0);
                        accepted++;
                    } catch (IllegalArgumentException | InvalidSchemaException e) {
                        assertTrue(e.getMessage() != null, rule);
                    }
                }
            }
        }
        assertTrue(accepted > 0);
    }

    @Test
    void knowsTheWhiteSpaceOfJavaScript() {
        parse(SchemaType.JSON, "{'pattern':'^[\\\\w\\\\s]+$'}").payloads().check(bytes("'a\\u00a0b'"), 0);
        assertRefused(
                "regex",
                () -> parse(SchemaType.JSON, "{'pattern':'\\\\S'}").payloads().check(bytes("'\\u00a0'"), 0));
    }

    @ParameterizedTest
    @CsvSource({
        "0204, index of a message",
        "000a0101, shop.First.n",
        "0008, ended unexpectedly",
        "0402000a01ff, UTF-8",
        "00120580, ended unexpectedly"
    })
    void findsMalformedProtobuf(String hex, String reason) {
        assertRefused(
                reason,
                () -> parse(SchemaType.PROTOBUF, PROTO)
                        .payloads()
                        .check(HexFormat.of().parseHex(hex), 0));
    }

    @Test
    void comparesIntegersBeyondALongWithTheirBounds() {
        var format = parse(SchemaType.JSON, "{'type':'integer','minimum':0,'maxLength':1e30}")
                .payloads();

        format.check(bytes("1e19"), 0);
        assertRefused("minimum", () -> format.check(bytes("-1e19"), 0));
        assertRefused("more than one value", () -> format.check(bytes("1 2"), 0));
        assertRefused(
                "expected long",
                () -> parse(SchemaType.AVRO, "'long'").payloads().encoder(null).apply(bytes("1e19")));
    }

    @Test
    void validatesJsonWithItsReferences() {
        var item = parse(
                SchemaType.JSON,
                "{'$id':'item.json','properties':{'id':{'$ref':'#/definitions/n'}},'definitions':{'n':{'minimum':1}}}");
        var format = ParsedSchema.parse(
                        SchemaType.JSON,
                        "{'required':['id'],'properties':{'items':{'items':{'$ref':'item.json'}},'next':{'$ref':'#'}}}"
                                .replace('\'', '"'),
                        Map.of("item.json", item))
                .payloads();

        assertEquals("{'id':1.10,'items':[{'id':1}]}", decoded(format, bytes("{'id': 1.10, 'items': [{'id':1}]}")));
        assertRefused("#/next/items/0/id", () -> format.check(bytes("{'id':1,'next':{'id':2,'items':[{'id':0}]}}"), 0));
        assertRefused("required", () -> format.check(bytes("{}"), 0));
        assertRefused("empty", () -> format.check(new byte[0], 0));
    }

    @Test
    void boundsTheTimeOfJsonSchemas() {
        var levels = IntStream.range(0, 60)
                .mapToObj(i -> "'d" + i + "':{'allOf':[{'$ref':'#/definitions/d" + (i + 1)
                        + "'},{'$ref':'#/definitions/d" + (i + 1) + "'}]},")
                .collect(Collectors.joining());
        for (var schema : List.of(
                "{'$ref':'#/definitions/d0','definitions':{" + levels + "'d60':{}}}", "{'allOf':[{'$ref':'#'}]}")) {
            assertRefused(
                    "too complex",
                    () -> parse(SchemaType.JSON, schema).payloads().check(bytes("'" + "a".repeat(60) + "b'"), 0));
        }
    }

    @Test
    void boundsTheItemsOfAvroThatNeedNoBytes() {
        var format = parse(SchemaType.AVRO, "{'type':'array','items':'null'}").payloads();
        assertRefused(
                "too many fields or items", () -> format.check(HexFormat.of().parseHex("808080800800"), 0));
    }

    @Test
    void validatesDeepTreesWhoseNodesHaveSeveralKinds() {
        var kinds = IntStream.range(0, 6)
                .mapToObj(
                        i -> "{'type':'object','properties':{'op':{'const':" + i + "},'args':{'items':{'$ref':'#'}}}},")
                .collect(Collectors.joining());
        var format = parse(SchemaType.JSON, "{'oneOf':[" + kinds + "{'type':'string'}]}")
                .payloads();
        UnaryOperator<String> tree = leaf -> "{'op':5,'args':[".repeat(40) + leaf + "]}".repeat(40);

        format.check(bytes(tree.apply("'a'")), 0);
        assertRefused("#", () -> format.check(bytes(tree.apply("1")), 0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "^([a-z]|-)*$ true",
                "^[^[\\\\]]+$ true",
                "^{[a-z]+}$ false",
                "^(?=a)a+$ true",
                "^(.*a){30}b$ false"
            })
    void evaluatesThePatternsOfOtherLanguagesForLongTexts(String pattern, boolean matches) {
        Executable check = () -> parse(SchemaType.JSON, "{'pattern':'" + pattern + "'}")
                .payloads()
                .check(bytes("'" + "a".repeat(50_000) + "'"), 0);
        if (matches) {
            assertDoesNotThrow(check);
        } else {
            assertRefused("does not match the regex", check);
        }
    }

    @Test
    void keepsTheBranchOfEveryUnion() {
        var types = List.of(
                "'null'",
                "'int'",
                "'long'",
                "'float'",
                "'double'",
                "'string'",
                "'bytes'",
                "{'type':'map','values':'int'}",
                "{'type':'enum','name':'E','symbols':['a']}",
                "{'type':'record','name':'A','fields':[{'name':'int','type':'int'}]}",
                "{'type':'record','name':'B','fields':[{'name':'int','type':'int'}]}");
        var values = List.of(
                "", "02", "02", "0000c07f", "000000000000f87f", "0261", "0261", "0206696e740200", "00", "02", "02");
        for (int set = 1; set < 1 << types.size(); set++) {
            var chosen = BitSet.valueOf(new long[] {set}).stream().boxed().toList();
            var format = parse(
                            SchemaType.AVRO, chosen.stream().map(types::get).collect(Collectors.joining(",", "[", "]")))
                    .payloads();
            for (int i = 0; i < chosen.size(); i++) {
                var payload = HexFormat.of().parseHex("%02x".formatted(2 * i) + values.get(chosen.get(i)));
                var json = decoded(format, payload);
                assertArrayEquals(payload, format.encoder(null).apply(bytes(json)), chosen + " " + json);
            }
        }
        var events = parse(SchemaType.AVRO, "[" + types.get(9) + "," + types.get(10) + "]")
                .payloads();
        assertRefused("it could be A or B", () -> events.encoder(null).apply(bytes("{'int':1}")));
    }
}
