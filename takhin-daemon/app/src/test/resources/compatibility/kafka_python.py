# kafka_python.py BOOTSTRAP TOPIC: what kafka-python does, a line for each feature
import sys
import kafka
from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import KafkaAdminClient, NewTopic

bootstrap, topic = sys.argv[1:]
names = [None, "gzip"]  # the others need packages of their own

def tell(name, feature):
    try:
        feature()
        print(name + ": ok", flush=True)
    except Exception as e:
        print(name + ": failed: " + repr(e), flush=True)

def admin():
    KafkaAdminClient(bootstrap_servers=bootstrap).create_topics([NewTopic(topic, 1, 1)])

def codecs():
    for codec in names:
        producer = KafkaProducer(bootstrap_servers=bootstrap, compression_type=codec, acks="all")
        producer.send(topic, str(codec).encode(), partition=0).get(30)
    reader = KafkaConsumer(bootstrap_servers=bootstrap, auto_offset_reset="earliest", consumer_timeout_ms=30000)
    reader.assign([TopicPartition(topic, 0)])
    found = [next(reader).value.decode() for _ in names]
    assert found == [str(name) for name in names], found

def groups():
    reader = KafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=topic + "-group", auto_offset_reset="earliest", enable_auto_commit=False, consumer_timeout_ms=60000)
    for _ in names:
        next(reader)
    reader.commit()
    found = reader.committed(TopicPartition(topic, 0))
    assert found == len(names), found

print("version: " + kafka.__version__)
for name, feature in ("admin", admin), ("codecs", codecs), ("consumer groups", groups):
    tell(name, feature)
