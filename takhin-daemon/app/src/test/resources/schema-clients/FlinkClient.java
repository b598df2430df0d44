import java.io.*;
import java.util.HexFormat;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.*;
import org.apache.flink.avro.shaded.org.apache.avro.io.*;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;

/** The Java client in Flink's format for Avro: URL write|read. Records are lines of FORMAT HEX on stdout and stdin. */
class FlinkClient {
    void main(String[] arguments) throws Exception {
        var coder = new ConfluentSchemaRegistryCoder("avro-value", new CachedSchemaRegistryClient(arguments[0], 10));
        if (arguments[1].equals("write")) {
            var schema = new Schema.Parser().parse("""
                {"type": "record", "name": "shop.Order", "fields": [{"name": "item", "type": {"type": "string"}}]}\
                """);
            var bytes = new ByteArrayOutputStream();
            coder.writeSchema(schema, bytes);
            var value = new GenericRecordBuilder(schema).set("item", "flink").build();
            new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
            IO.println("avro " + HexFormat.of().formatHex(bytes.toByteArray()));
            return;
        }
        for (var line :
                new BufferedReader(new InputStreamReader(System.in)).lines().toList()) {
            var bytes = new ByteArrayInputStream(HexFormat.of().parseHex(line.split(" ")[1]));
            var reader = new GenericDatumReader<GenericRecord>(coder.readSchema(bytes));
            IO.println("avro "
                    + reader.read(null, DecoderFactory.get().binaryDecoder(bytes, null))
                            .get("item"));
        }
    }
}
