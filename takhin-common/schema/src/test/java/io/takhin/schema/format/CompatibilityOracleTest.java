package io.takhin.schema.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.takhin.common.schema.SchemaType;
import io.takhin.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * If two random schemas are called compatible, the format's own library reads random data of the writer with the
 * reader. The generators leave out the documented exceptions: bytes that are not UTF-8, a required property with a
 * default, and objects that match several branches of a oneOf.
 */
class CompatibilityOracleTest {

    private static final int PAIRS = 1500;
    private static final int VALUES = 12;

    /** Makes the same choices for both schemas of a pair, apart from a few. */
    private static final class Choices {
        private final Random shared;
        private final Random own;

        Choices(long sharedSeed, long ownSeed) {
            shared = new Random(sharedSeed);
            own = new Random(ownSeed);
        }

        int below(int bound) {
            int usual = Math.floorMod(shared.nextInt(), bound);
            return own.nextInt(10) == 0 ? own.nextInt(bound) : usual;
        }

        String of(String... options) {
            return options[below(options.length)];
        }

        /** The choices for a part, which do not depend on how many choices other parts have made. */
        Choices part() {
            return new Choices(shared.nextLong(), own.nextLong());
        }
    }

    private interface Oracle {
        void check(ParsedSchema reader, ParsedSchema writer, Random random) throws Exception;
    }

    private static void run(SchemaType type, Function<Choices, String> generator, Oracle oracle) {
        Seeds.byDefault(1, 1).forEach(seed -> {
            var random = new Random(seed);
            int compatible = 0;
            int incompatible = 0;
            for (int i = 0; i < PAIRS; i++) {
                long shared = random.nextLong();
                var reader = parse(type, generator.apply(new Choices(shared, random.nextLong())));
                var writer = parse(type, generator.apply(new Choices(shared, random.nextLong())));
                assertEquals(List.of(), writer.problemsReading(parse(type, writer.text())), writer.text());
                if (!reader.problemsReading(writer).isEmpty()) {
                    incompatible++;
                } else if (!reader.text().equals(writer.text())) {
                    compatible++;
                    try {
                        oracle.check(reader, writer, random);
                    } catch (Exception | AssertionError e) {
                        throw new AssertionError(e + "\nreader: " + reader.text() + "\nwriter: " + writer.text(), e);
                    }
                }
            }
            assertTrue(
                    Math.min(compatible, incompatible) > PAIRS / 20,
                    compatible + " compatible, " + incompatible + " not");
        });
    }

    private static ParsedSchema parse(SchemaType type, String text) {
        return ParsedSchema.parse(type, text.replace('\'', '"'), Map.of());
    }

    private static String joined(int count, String separator, IntFunction<String> part) {
        return IntStream.range(0, count)
                .mapToObj(part)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(separator));
    }

    @Test
    void avroReadsWhatIsCalledCompatible() {
        run(SchemaType.AVRO, choices -> avroRecord(choices, "R", 0), (reader, writer, random) -> {
            var written = ((AvroSchema) writer).schema();
            var datumReader = new GenericDatumReader<>(written, ((AvroSchema) reader).schema());
            for (var value : new RandomData(written, VALUES, random.nextLong())) {
                var bytes = new ByteArrayOutputStream();
                new GenericDatumWriter<>(written)
                        .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
                var decoder = DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null);
                datumReader.read(null, decoder);
                assertTrue(decoder.isEnd());
            }
        });
    }

    private static String avroRecord(Choices choices, String name, int depth) {
        var fields = joined(3, ",", i -> {
            var own = choices.part();
            var type = avroType(own.part(), name + i, depth);
            return own.of(
                    "",
                    "{'name':'f" + i + "','type':" + type + "}",
                    "{'name':'g" + i + "','aliases':['f" + i + "'],'type':" + type + "}",
                    "{'name':'f" + i + "','type':['null'," + type + "],'default':null}");
        });
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    private static String avroType(Choices choices, String name, int depth) {
        return switch (choices.below(depth < 2 ? 7 : 4)) {
            case 0, 1 -> choices.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");
            case 2 ->
                "{'type':'enum','name':'" + name + "','symbols':['A'" + choices.of("", ",'B'") + "]"
                        + choices.of("", ",'default':'A'") + "}";
            case 3 ->
                "{'type':'fixed','name':'" + name + choices.of("", "x") + "','size':" + (1 + choices.below(2)) + "}";
            case 4 -> "{'type':'array','items':" + avroType(choices, name, depth + 1) + "}";
            case 5 -> "{'type':'map','values':" + avroType(choices, name, depth + 1) + "}";
            default -> avroRecord(choices, name, depth + 1);
        };
    }

    @Test
    void protobufReadsWhatIsCalledCompatibleAndDropsNoSharedField() {
        Function<Choices, String> file = choices -> "enum E { ZERO = 0; ONE = 1; } message A {"
                + protoFields(choices, "B") + "} message B {" + protoFields(choices, "string") + "}";
        run(SchemaType.PROTOBUF, file, (reader, writer, random) -> {
            var type = ((ProtobufSchema) reader).file().getMessageTypes().getFirst();
            for (int i = 0; i < VALUES; i++) {
                var written = message(
                        ((ProtobufSchema) writer).file().getMessageTypes().getFirst(), random);
                var read = DynamicMessage.parseFrom(type, written.toByteString());
                for (var field : written.getAllFields().keySet()) {
                    var same = type.findFieldByNumber(field.getNumber());
                    assertTrue(same == null || read.getAllFields().containsKey(same), field + " of " + written);
                }
            }
        });
    }

    private static String protoFields(Choices choices, String message) {
        var oneOf = new ArrayList<String>();
        var fields = joined(3, " ", i -> {
            var type =
                    choices.of("int32", "int64", "bool", "E", "sint32", "fixed32", "float", "string", "bytes", message);
            var rest = " f" + i + " = " + (i + 1) + ";";
            var label = choices.of("", "optional", "optional", "required", "repeated", "oneof", "oneof", "map");
            if (label.equals("oneof")) {
                oneOf.add(type + rest);
                return "";
            }
            return label.isEmpty()
                    ? ""
                    : label.equals("map") ? "map<string, " + type + ">" + rest : label + " " + type + rest;
        });
        return fields + (oneOf.isEmpty() ? "" : " oneof o {" + String.join(" ", oneOf) + "}");
    }

    private static Message message(Descriptor type, Random random) {
        var message = DynamicMessage.newBuilder(type);
        for (var field : type.getFields()) {
            if (field.isRepeated()) {
                for (int n = random.nextInt(3); n > 0; n--) {
                    message.addRepeatedField(field, value(field, random));
                }
            } else if (field.isRequired() || type.getOptions().getMapEntry() || random.nextInt(4) > 0) {
                message.setField(field, value(field, random));
            }
        }
        return message.build();
    }

    /** Numbers are 0 or 1, so that they are values of the enum too. */
    private static Object value(FieldDescriptor field, Random random) {
        int number = random.nextInt(2);
        return switch (field.getJavaType()) {
            case INT -> Integer.valueOf(number);
            case LONG -> Long.valueOf(number);
            case FLOAT -> Float.valueOf(number);
            case DOUBLE -> Double.valueOf(number);
            case BOOLEAN -> number == 1;
            case STRING -> "text";
            case BYTE_STRING -> ByteString.copyFromUtf8("text");
            case ENUM -> field.getEnumType().findValueByNumber(number);
            case MESSAGE -> message(field.getMessageType(), random);
        };
    }

    @Test
    void jsonSchemaAcceptsWhatIsCalledCompatible() {
        var values = new Random(1);
        List<JsonNode> samples = IntStream.range(0, 400)
                .mapToObj(_ -> JsonText.read(jsonValue(values, 0).replace('\'', '"')))
                .distinct()
                .toList();
        var validators = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
        Function<Choices, String> document = choices -> "{'definitions':{'d':" + jsonSchema(choices.part(), 1, false)
                + "},'allOf':[" + jsonSchema(choices.part(), 0, true) + "]}";
        run(SchemaType.JSON, document, (reader, writer, _) -> {
            var read = validators.getSchema(reader.text());
            var written = validators.getSchema(writer.text());
            for (var sample : samples) {
                assertTrue(
                        !written.validate(sample).isEmpty()
                                || read.validate(sample).isEmpty(),
                        sample::toString);
            }
        });
    }

    private static String jsonSchema(Choices choices, int depth, boolean references) {
        return "{" + joined(3, ",", group -> jsonKeywords(choices.part(), group, depth, references)) + "}";
    }

    private static String jsonKeywords(Choices choices, int group, int depth, boolean references) {
        IntFunction<String> child =
                _ -> depth < 2 ? jsonSchema(choices.part(), depth + 1, references) : choices.of("true", "false");
        if (group == 0) {
            return choices.of(
                    "",
                    "",
                    "'type':'object'",
                    "'type':'array'",
                    "'type':'string'",
                    "'type':'integer'",
                    "'type':['number','null']",
                    "'enum':[1,'a']",
                    "'enum':[1,'a',null,2.5]",
                    "'const':1");
        }
        if (group == 1) {
            return choices.of(
                    "",
                    "",
                    "",
                    "'minimum':1",
                    "'exclusiveMinimum':1",
                    "'maximum':2",
                    "'multipleOf':2",
                    "'multipleOf':0.5",
                    "'minLength':1",
                    "'maxLength':1",
                    "'pattern':'^a'",
                    "'maxItems':1",
                    "'minItems':1",
                    "'uniqueItems':true",
                    "'required':['a']",
                    "'required':['a','b']",
                    "'maxProperties':1",
                    "'propertyNames':{'maxLength':1}");
        }
        var scalar = "{'type':" + choices.of("'string'", "'integer'", "'number'", "'null'")
                + choices.of("}", ",'minimum':1}");
        return switch (choices.below(14)) {
            case 0, 1 ->
                "'properties':{'" + choices.of("a", "b") + "':" + child.apply(0) + "}"
                        + choices.of("", ",'additionalProperties':false");
            case 2 ->
                "'patternProperties':{'" + choices.of("^a", "b") + "':" + child.apply(0) + "},'additionalProperties':"
                        + child.apply(1);
            case 3 -> "'items':" + child.apply(0);
            case 4 -> "'items':[" + child.apply(0) + "]" + choices.of("", ",'additionalItems':false");
            case 5 -> "'" + choices.of("anyOf", "allOf") + "':[" + joined(1 + choices.below(2), ",", child) + "]";
            case 6 -> "'oneOf':[" + scalar + choices.of("", ",{'type':'integer'}", ",{'type':'array'}") + "]";
            case 7 -> "'not':" + scalar;
            case 8 -> references ? "'$ref':'#/definitions/d'" : "";
            case 9 -> "'properties':{'a':{'$ref':'#/definitions/d'}}";
            default -> "";
        };
    }

    private static String jsonValue(Random random, int depth) {
        var scalars = List.of("null", "true", "0", "1", "2", "3", "2.5", "0.3", "''", "'a'", "'b'", "'ab'");
        return switch (depth < 2 ? random.nextInt(4) : 0) {
            case 0, 1 -> scalars.get(random.nextInt(scalars.size()));
            case 2 -> "[" + joined(random.nextInt(3), ",", _ -> jsonValue(random, depth + 1)) + "]";
            default ->
                "{"
                        + joined(
                                3,
                                ",",
                                i -> random.nextBoolean()
                                        ? ""
                                        : "'" + List.of("a", "b", "ab").get(i) + "':" + jsonValue(random, depth + 1))
                        + "}";
        };
    }
}
