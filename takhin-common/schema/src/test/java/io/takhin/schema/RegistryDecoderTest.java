package io.takhin.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.TimestampProto;
import com.sun.net.httpserver.HttpServer;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaCodecs;
import io.takhin.common.schema.SchemaDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegistryDecoderTest {

    private final Map<String, String> replies = new HashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private HttpServer server;
    private SchemaDecoder decoder;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            var reply = replies.get(exchange.getRequestURI().toString());
            var bytes = (reply == null ? "{}" : reply).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply == null ? 404 : 200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
        var address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var codecs = SchemaCodecs.load();
        decoder = codecs.decoder(codecs.remote(address, null));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void decodesAvroWithReferences() {
        // Given
        replies.put("/schemas/ids/7", """
            {"schema": "{\\"type\\":\\"record\\",\\"name\\":\\"O\\",\\"fields\\":[{\\"name\\":\\"id\\",\\"type\\":\\"long\\"},{\\"name\\":\\"p\\",\\"type\\":\\"P\\"}]}",
             "references": [{"name": "P", "subject": "p s", "version": 2}]}\
            """);
        replies.put("/subjects/p%20s/versions/2?deleted=true", """
            {"schema": "{\\"type\\":\\"record\\",\\"name\\":\\"P\\",\\"fields\\":[{\\"name\\":\\"name\\",\\"type\\":[\\"null\\",\\"string\\"]}]}"}\
            """);

        // When
        var json = decode("00 00000007 54 02 04 6869"); // 42, the second of the union, "hi"

        // Then
        assertEquals("{\"id\":42,\"p\":{\"name\":\"hi\"}}", json);
    }

    @Test
    void decodesProtobuf() {
        // Given
        var time = field("created_at", 2, FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setTypeName(".google.protobuf.Timestamp");
        var id = field("id", 1, FieldDescriptorProto.Type.TYPE_INT64)
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        var file = FileDescriptorProto.newBuilder()
                .setName("order.proto")
                .setSyntax("proto3")
                .addDependency(TimestampProto.getDescriptor().getName())
                .addMessageType(DescriptorProto.newBuilder().setName("Other"))
                .addMessageType(DescriptorProto.newBuilder()
                        .setName("Order")
                        .addField(id)
                        .addField(time))
                .build();
        replyWithProtobuf(file);

        // When
        var json = decode("00 00000008 02 02 0a 02 0102 12 02 0805"); // one index, 1; id 1 and 2; seconds 5

        // Then
        assertEquals("{\"@type\":\"Order\",\"id\":[\"1\",\"2\"],\"createdAt\":\"1970-01-01T00:00:05Z\"}", json);
    }

    @Test
    void decodesUnsignedNumbersOfProtobuf() {
        // Given
        var entry = DescriptorProto.newBuilder()
                .setName("CountsEntry")
                .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                .addField(field("key", 1, FieldDescriptorProto.Type.TYPE_UINT64))
                .addField(field("value", 2, FieldDescriptorProto.Type.TYPE_UINT32));
        var counts = field("counts", 3, FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                .setTypeName(".Numbers.CountsEntry");
        replyWithProtobuf(FileDescriptorProto.newBuilder()
                .setName("numbers.proto")
                .setSyntax("proto3")
                .addMessageType(DescriptorProto.newBuilder()
                        .setName("Numbers")
                        .addNestedType(entry)
                        .addField(field("a", 1, FieldDescriptorProto.Type.TYPE_FIXED32))
                        .addField(field("b", 2, FieldDescriptorProto.Type.TYPE_FIXED64))
                        .addField(counts)
                        .addField(field("d", 4, FieldDescriptorProto.Type.TYPE_SFIXED32)))
                .build());

        // When
        var json = decode("00 00000008 00 0d ffffffff 11 ffffffffffffffff"
                + " 1a 11 08 ffffffffffffffffff01 10 ffffffff0f 25 ffffffff");

        // Then
        assertEquals(
                "{\"a\":4294967295,\"b\":\"18446744073709551615\","
                        + "\"counts\":{\"18446744073709551615\":4294967295},\"d\":-1}",
                json);
    }

    private static FieldDescriptorProto.Builder field(String name, int number, FieldDescriptorProto.Type type) {
        return FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL)
                .setType(type);
    }

    /** Makes a file of Protobuf the schema 8. */
    private void replyWithProtobuf(FileDescriptorProto file) {
        replies.put(
                "/schemas/ids/8",
                "{\"schemaType\": \"PROTOBUF\", \"schema\": \""
                        + Base64.getEncoder().encodeToString(file.toByteArray()) + "\"}");
    }

    @Test
    void passesJsonOn() {
        // Given
        replies.put("/schemas/ids/9", "{\"schemaType\": \"JSON\", \"schema\": \"{}\"}");

        // Then
        assertEquals("{}", decode("00 00000009 7b7d"));
    }

    @Test
    void asksOnceForASchemaThatIsMissing() {
        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 0000000a 00"));

        // Then
        assertEquals(ErrorCode.NOT_FOUND, failure.error().code());
        assertThrows(TakhinException.class, () -> decode("00 0000000a 00"));
        assertEquals(1, requests.get());
    }

    @Test
    void refusesDataThatDoesNotMatchItsSchema() {
        // Given
        replies.put("/schemas/ids/7", "{\"schema\": \"\\\"string\\\"\"}");

        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 00000007 7f"));

        // Then
        assertEquals(ErrorCode.BAD_DATA, failure.error().code());
    }

    @Test
    void refusesAvroThatAnnouncesMoreThanThereIs() {
        // Given
        replies.put(
                "/schemas/ids/6",
                "{\"schema\": \"{\\\"type\\\":\\\"fixed\\\",\\\"name\\\":\\\"F\\\",\\\"size\\\":1}\"}");
        assertEquals("\"\\u0001\"", decode("00 00000006 01"));
        replies.put("/schemas/ids/7", "{\"schema\": \"{\\\"type\\\":\\\"array\\\",\\\"items\\\":\\\"null\\\"}\"}");
        replies.put("/schemas/ids/8", "{\"schema\": \"\\\"string\\\"\"}");

        // When
        var array = assertThrows(TakhinException.class, () -> decode("00 00000007 8080808008 00"));
        var text = assertThrows(TakhinException.class, () -> decode("00 00000008 8080808008 61"));

        // Then
        assertEquals("[null,null]", decode("00 00000007 04 00"));
        assertEquals(ErrorCode.BAD_DATA, array.error().code());
        assertEquals(ErrorCode.BAD_DATA, text.error().code());
        assertTrue(text.error().message().contains("announces a field of"), text.error()::message);
    }

    /** Makes a record the schema 7 that contains the next one twice, and so on; the last one needs no bytes. */
    private void replyWithNestedRecords(int levels) {
        var schema = "'null'";
        for (int i = levels; i > 0; i--) {
            schema = "{'type':'record','name':'R" + i + "','fields':[{'name':'a','type':" + schema
                    + "},{'name':'b','type':" + (i == levels ? "'null'" : "'R" + (i + 1) + "'") + "}]}";
        }
        replyWithAvro(schema);
    }

    private void replyWithAvro(String schema) {
        replies.put("/schemas/ids/7", "{\"schema\": \"" + schema.replace("'", "\\\"") + "\"}");
    }

    @Test
    void refusesAvroThatExpandsToManyFields() {
        // Given
        replyWithNestedRecords(60);

        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 00000007"));

        // Then
        assertEquals(ErrorCode.BAD_DATA, failure.error().code());
        assertTrue(failure.error().message().contains("100000 fields"), failure.error()::message);
        assertThrows(TakhinException.class, () -> decode("00 00000007"));
        assertEquals(1, requests.get());
    }

    @Test
    void refusesManyAvroFieldsWithoutBytes() {
        // Given: 10,000 items of 1000 fields each
        var fields = IntStream.range(0, 1000)
                .mapToObj(i -> "{'name':'f" + i + "','type':'null'}")
                .collect(Collectors.joining(","));
        replyWithAvro("{'type':'array','items':{'type':'record','name':'R','fields':[" + fields + "]}}");

        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 00000007 a09c01 00"));

        // Then
        assertEquals(ErrorCode.BAD_DATA, failure.error().code());
    }

    @Test
    void refusesTextThatIsLongBecauseOfTheSchema() {
        // Given
        var name = "n".repeat(20_000);
        replyWithAvro("{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'" + name
                + "','type':'null'}]}}");
        var item = field("item", 1, FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                .setTypeName(".Item");
        replyWithProtobuf(FileDescriptorProto.newBuilder()
                .setName("list.proto")
                .setSyntax("proto3")
                .addMessageType(DescriptorProto.newBuilder().setName("List").addField(item))
                .addMessageType(DescriptorProto.newBuilder()
                        .setName("Item")
                        .addField(field(name, 1, FieldDescriptorProto.Type.TYPE_BOOL)))
                .build());

        // When: 100 items each
        var avro = assertThrows(TakhinException.class, () -> decode("00 00000007 c801 00"));
        var protobuf = assertThrows(TakhinException.class, () -> decode("00 00000008 00" + "0a020801".repeat(100)));

        // Then
        assertTrue(avro.error().message().contains("longer than"), avro.error()::message);
        assertTrue(protobuf.error().message().contains("longer than"), protobuf.error()::message);
        assertTrue(decode("00 00000008 00" + "0a020801".repeat(10)).length() > 200_000);
        var tenItems = HexFormat.of().parseHex("000000000800" + "0a020801".repeat(10));
        assertThrows(TakhinException.class, () -> decoder.toJson(tenItems, 100_000));
    }

    @Test
    void refusesDeeplyNestedAvro() {
        // Given
        replyWithAvro("{'type':'record','name':'Tree','fields':[{'name':'left','type':['null','Tree']}]}");

        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 00000007" + "02".repeat(1_000_000) + "00"));

        // Then
        assertEquals(ErrorCode.BAD_DATA, failure.error().code());
    }

    @Test
    void decodesRecursiveAvro() {
        // Given
        replyWithAvro("{'type':'record','name':'Tree','fields':[{'name':'left','type':['null','Tree']},"
                + "{'name':'all','type':{'type':'array','items':'Tree'}}]}");

        // Then: a tree with one on the left, which has one in its list
        assertEquals(
                "{\"left\":{\"left\":null,\"all\":[{\"left\":null,\"all\":[]}]},\"all\":[]}",
                decode("00 00000007 02 00 02 00 00 00 00"));
    }

    @Test
    void followsNoRedirectToAnotherAddress() throws IOException {
        // Given
        var other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        other.start();
        server.createContext("/schemas/ids/11", exchange -> {
            exchange.getResponseHeaders()
                    .set("Location", "http://127.0.0.1:" + other.getAddress().getPort() + "/");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });

        // When
        var failure = assertThrows(TakhinException.class, () -> decode("00 0000000b 00"));

        // Then
        other.stop(0);
        assertEquals(ErrorCode.UNREACHABLE, failure.error().code());
        assertEquals(0, requests.get());
    }

    private String decode(String hex) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(HexFormat.of().parseHex(hex.replace(" ", "")));
        return decoder.toJson(bytes.toByteArray(), Integer.MAX_VALUE);
    }
}
