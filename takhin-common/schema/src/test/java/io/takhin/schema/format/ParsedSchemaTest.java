package io.takhin.schema.format;

import static io.takhin.common.schema.SchemaType.AVRO;
import static io.takhin.common.schema.SchemaType.JSON;
import static io.takhin.common.schema.SchemaType.PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.StructProto;
import io.takhin.common.schema.SchemaType;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Texts in this class have single quotes in place of double ones. */
class ParsedSchemaTest {

    private static final String PROTO3 = "syntax = 'proto3'; ";

    private static ParsedSchema parse(SchemaType type, String text) {
        return parse(type, text, Map.of());
    }

    private static ParsedSchema parse(SchemaType type, String text, Map<String, ParsedSchema> references) {
        return ParsedSchema.parse(type, text.replace('\'', '"'), references);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        AVRO | {'type': 'string'} | 'string'
        AVRO | {'name':'a.R','fields':[],'type':'record'} | {'type':'record','name':'R','namespace':'a','fields':[]}
        AVRO | {'type':'int','b':1,'a':2} | {'type':'int','a':2,'b':1}
        JSON | {'type':'string','title':'t'} | { 'title' : 't', 'type' : 'string' }
        PROTOBUF | package p; message A { optional A a = 1; } | package p; /* c */ message A { optional .p.A a = 1; }
        PROTOBUF | message A { optional int32 b = 2; optional int32 a = 1; } | message A { optional int32 a = 1; optional int32 b = 2; }
        """)
    void normalizesEqualSchemasAlike(SchemaType type, String one, String other) {
        assertEquals(parse(type, one).normalized(), parse(type, other).normalized());
    }

    @Test
    void keepsTheOrderOfMessagesBecauseRecordsNameThemByIndex() {
        assertNotEquals(
                parse(PROTOBUF, "message A {} message B {}").normalized(),
                parse(PROTOBUF, "message B {} message A {}").normalized());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        AVRO | {'type': | invalid JSON at line 1
        AVRO | {'type':'record','name':'R','fields':[{'name':'a','type':'Other'}]} | Other
        JSON | {'type':'text'} | #/type
        JSON | {'$ref':'http://127.0.0.1:1/other.json'} | is not fetched
        JSON | {'$ref':'file:///etc/passwd'} | is not fetched
        JSON | {'$ref':'#/definitions/none'} | names no schema
        JSON | {'$ref':'#'} | only leads to further references
        PROTOBUF | message A { optional B b = 1; } | B
        PROTOBUF | import 'other.proto'; | has no reference
        PROTOBUF | message A { reserved 1; optional int32 a = 1; } | A.a has the reserved number 1
        PROTOBUF | message A { optional int32 a = 1; optional int32 b = 1; } | A.b
        PROTOBUF | message A { optional int32 a = 1 [(mine) = 1]; } | unknown option (mine)
        PROTOBUF | syntax = 'proto3'; enum E { ONE = 1; } | must begin with the value 0
        PROTOBUF | edition = '2023'; | editions are not supported
        PROTOBUF | nonsense | neither the text
        """)
    void saysWhatIsInvalid(SchemaType type, String text, String expected) {
        // When
        var message = assertThrows(InvalidSchemaException.class, () -> parse(type, text))
                .getMessage();

        // Then
        assertTrue(message.contains(expected), message);
    }

    @Test
    void refusesSchemasThatAreTooLongOrTooDeep() {
        for (var type : SchemaType.values()) {
            assertThrows(InvalidSchemaException.class, () -> parse(type, " ".repeat(ParsedSchema.CHARS_MAX) + "{}"));
        }
        int depth = 5000;
        assertThrows(
                InvalidSchemaException.class, () -> parse(JSON, "{'not':".repeat(depth) + "{}" + "}".repeat(depth)));
        assertThrows(InvalidSchemaException.class, () -> parse(AVRO, "[".repeat(depth) + "]".repeat(depth)));
        assertThrows(
                InvalidSchemaException.class, () -> parse(PROTOBUF, "message A {".repeat(depth) + "}".repeat(depth)));
    }

    @Test
    void printsReferencedAvroTypesByName() {
        // Given
        var money = parse(AVRO, "{'type':'fixed','name':'a.Money','size':8}");
        var price = parse(
                AVRO, "{'type':'record','name':'a.Price','fields':[{'name':'m','type':'Money'}]}", Map.of("m", money));

        // When
        var union = parse(AVRO, "['a.Price', 'a.Money']", Map.of("p", price, "m", money));

        // Then
        assertEquals("[\"a.Price\",\"a.Money\"]", union.text());
    }

    @Test
    void getsTheDescriptorThatProtocProduces() throws Exception {
        // Given
        var expected = StructProto.getDescriptor().toProto();
        String text;
        try (var in = StructProto.class.getResourceAsStream("/" + expected.getName())) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }

        // When
        var fromText = (ProtobufSchema) ParsedSchema.parse(PROTOBUF, text, Map.of());
        var fromDescriptor = parse(PROTOBUF, Base64.getEncoder().encodeToString(expected.toByteArray()));

        // Then
        assertEquals(
                expected.toBuilder().setName("default").build().toString().replaceAll(" *json_name: .*\n", ""),
                fromText.file().toProto().toString());
        assertEquals(fromText.text(), fromDescriptor.text());
    }

    @Test
    void printsProtobufSoThatItReadsBackEqual() {
        // Given
        var schema = (ProtobufSchema) parse(PROTOBUF, """
            package p;
            import 'google/protobuf/descriptor.proto';
            import public 'google/type/date.proto';
            import 'confluent/meta.proto';
            import 'confluent/type/decimal.proto';
            option java_package = 'caf\\303\\251 \\\\ \\n';
            extend google.protobuf.FieldOptions { repeated A.Kind kinds = 5000; }
            message A {
              message First {}
              map<string, First> by_name = 1;
              message Second {}
              optional group Part = 2 { optional bytes b = 1 [default = '\\377\\0']; }
              oneof either { double d = 3 [default = -inf]; google.type.Date date = 4 [json_name = 'on']; }
              required confluent.type.Decimal n = 5 [(confluent.field_meta).params = {key: 'a' value: 'b'}, (kinds) = X, (kinds) = Y];
              reserved 6, 8 to 9;
              reserved 'old';
              extensions 100 to max;
              enum Kind { option allow_alias = true; X = -1; Y = 1; Z = 1 [deprecated = true]; reserved 7 to max; }
            }
            service S { rpc Get (stream A) returns (A.First) { option idempotency_level = IDEMPOTENT; } }
            """);

        // When
        var throughText = (ProtobufSchema) ParsedSchema.parse(PROTOBUF, schema.text(), Map.of());
        var throughDescriptor = (ProtobufSchema) ParsedSchema.parse(PROTOBUF, schema.serialized(), Map.of());

        // Then
        assertEquals(schema.file().toProto(), throughText.file().toProto());
        assertEquals(schema.file().toProto(), throughDescriptor.file().toProto());
        assertEquals("café \\ \n", schema.file().getOptions().getJavaPackage());
        assertEquals(
                List.of("First", "ByNameEntry", "Second", "Part"),
                schema.file().getMessageTypes().getFirst().getNestedTypes().stream()
                        .map(type -> type.getName())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'name':'a','type':'long'} | {'name':'a','type':'int'} |
        {'name':'a','type':'int'} | {'name':'a','type':'long'} | R.a TYPE_MISMATCH
        {'name':'b','type':'int','default':1} | {'name':'a','type':'int'} |
        {'name':'b','type':'int','aliases':['a']} | {'name':'a','type':'int'} |
        {'name':'b','type':'int'} | {'name':'a','type':'int'} | R.b READER_FIELD_MISSING_DEFAULT_VALUE
        {'name':'a','type':'int'} | {'name':'a','type':['null','int']} | R.a TYPE_MISMATCH
        """)
    void comparesAvroFields(String reader, String writer, String expected) {
        var record = "{'type':'record','name':'R','fields':[%s]}";
        assertProblem(expected, parse(AVRO, record.replace("%s", reader)), parse(AVRO, record.replace("%s", writer)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        message A { int64 renamed = 1; string b = 2; } | message A { int32 a = 1; bytes c = 3; } |
        message A { map<string, int32> b = 1; } | message A { map<string, int32> a = 1; } |
        message A { oneof o { int32 a = 1; int32 b = 2; } } | message A { int32 a = 1; } |
        message A { string a = 1; } | message A { int32 a = 1; } | A.a FIELD_SCALAR_KIND_CHANGED
        message A { A a = 1; } | message A { string a = 1; } | A.a FIELD_KIND_CHANGED
        message A { int32 a = 1; } | message A { repeated int32 a = 1; } | A.a FIELD_NUMERIC_LABEL_CHANGED
        message A {} | message A {} message B {} | B MESSAGE_REMOVED
        message A { oneof o { int32 a = 1; int32 b = 2; } } | message A { int32 a = 1; int32 b = 2; } | A.o MULTIPLE_FIELDS_MOVED_TO_ONEOF
        message A { oneof o { int32 a = 1; } } | message A { oneof o { int32 a = 1; int32 b = 2; } } | A.b ONEOF_FIELD_REMOVED
        package p; message A {} | message A {} | package PACKAGE_CHANGED
        """)
    void comparesProtobufFiles(String reader, String writer, String expected) {
        assertProblem(expected, parse(PROTOBUF, PROTO3 + reader), parse(PROTOBUF, PROTO3 + writer));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'type':'number'} | {'type':'integer','minimum':1} |
        {'type':'integer'} | {'type':'number'} | # TYPE_NARROWED
        {'properties':{'a':{'type':'string'}},'additionalProperties':false} | {'additionalProperties':false} |
        {'properties':{'a':{'type':'string'}}} | {} | #/a PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL
        {'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | #/a PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL
        {'required':['a']} | {} | #/a REQUIRED_ATTRIBUTE_ADDED
        {'required':['a'],'properties':{'a':{'default':1}}} | {} |
        {'oneOf':[{'type':'null'},{'type':'string'}]} | {'type':'string'} |
        {'type':['null','string']} | {'oneOf':[{'type':'null'},{'type':'string'}]} |
        {'oneOf':[{'type':'object','required':['a']},{'type':'object','required':['b']}]} | {'oneOf':[{'type':'object','required':['b']}]} |
        {'enum':['a']} | {'enum':['a','b']} | # ENUM_ARRAY_NARROWED
        {'properties':{'next':{'$ref':'#'}},'maxProperties':3} | {'properties':{'next':{'$ref':'#'}},'maxProperties':2} |
        """)
    void comparesJsonSchemas(String reader, String writer, String expected) {
        assertProblem(expected, parse(JSON, reader), parse(JSON, writer));
    }

    @Test
    void findsAnIncompatibleChangeInAReference() {
        // Given
        var json = "{'properties':{'a':{'$ref':'part.json'}}}";
        var proto = PROTO3 + "import 'part.proto'; message A { Part part = 1; }";

        // Then
        assertProblem(
                "#/a TYPE_NARROWED",
                parse(JSON, json, Map.of("part.json", parse(JSON, "{'type':'string'}"))),
                parse(JSON, json, Map.of("part.json", parse(JSON, "{'type':'null'}"))));
        assertProblem(
                "Part.a FIELD_SCALAR_KIND_CHANGED",
                parse(
                        PROTOBUF,
                        proto,
                        Map.of("part.proto", parse(PROTOBUF, PROTO3 + "message Part { string a = 1; }"))),
                parse(PROTOBUF, proto, Map.of("part.proto", parse(PROTOBUF, PROTO3 + "message Part { bool a = 1; }"))));
    }

    private static void assertProblem(String expected, ParsedSchema reader, ParsedSchema writer) {
        assertEquals(
                expected == null ? List.of() : List.of(expected),
                reader.problemsReading(writer).stream()
                        .map(problem -> problem.path() + " " + problem.rule())
                        .toList());
    }
}
