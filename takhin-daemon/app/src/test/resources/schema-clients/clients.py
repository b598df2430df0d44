"""Confluent's Python client: clients.py URL write|read. Records are lines of FORMAT HEX on stdout and stdin."""
import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2  # noqa: F401

AVRO = {"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "item", "type": "string"}]}
JSON = {"title": "Order", "type": "object", "properties": {"item": {"type": "string"}}}


def order_class():
    """A message whose file imports another one, and a well-known type."""
    pool = descriptor_pool.Default()
    price = descriptor_pb2.FileDescriptorProto(name="shop/price.proto", package="shop", syntax="proto3")
    price.message_type.add(name="Price").field.add(name="cents", number=1, type="TYPE_INT64", label="LABEL_OPTIONAL")
    order = descriptor_pb2.FileDescriptorProto(
        name="shop/order.proto", package="shop", syntax="proto3", dependency=["shop/price.proto", "google/protobuf/timestamp.proto"])
    fields = order.message_type.add(name="Order").field
    fields.add(name="item", number=1, type="TYPE_STRING", label="LABEL_OPTIONAL")
    fields.add(name="price", number=2, type="TYPE_MESSAGE", label="LABEL_OPTIONAL", type_name=".shop.Price")
    fields.add(name="at", number=3, type="TYPE_MESSAGE", label="LABEL_OPTIONAL", type_name=".google.protobuf.Timestamp")
    pool.AddSerializedFile(price.SerializeToString())
    return message_factory.GetMessageClass(pool.AddSerializedFile(order.SerializeToString()).message_types_by_name["Order"])


def context(form):
    return SerializationContext(form, MessageField.VALUE)


client = SchemaRegistryClient({"url": sys.argv[1]})
Order = order_class()
if sys.argv[2] == "write":
    value = {"item": "python"}
    print("avro", AvroSerializer(client, json.dumps(AVRO))(value, context("avro")).hex())
    print("json", JSONSerializer(json.dumps(JSON), client)(value, context("json")).hex())
    print("protobuf", ProtobufSerializer(Order, client)(Order(**value), context("protobuf")).hex())
else:
    readers = {
        "avro": lambda data: AvroDeserializer(client)(data, context("avro"))["item"],
        "json": lambda data: JSONDeserializer(None, schema_registry_client=client)(data, context("json"))["item"],
        "protobuf": lambda data: ProtobufDeserializer(Order, None, client)(data, context("protobuf")).item,
    }
    for line in sys.stdin:
        form, data = line.split()
        print(form, readers[form](bytes.fromhex(data)))
