# confluent.py BOOTSTRAP TOPIC [pause]: what confluent-kafka (librdkafka) does, a line for each feature;
# with pause, only transactions, the first of which pauses until a line arrives
import sys, time
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition, libversion, version
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap, topic, *mode = sys.argv[1:]
group = topic + "-group"

def tell(name, feature):
    try:
        feature()
        print(name + ": ok", flush=True)
    except Exception as e:
        print(name + ": failed: " + repr(e), flush=True)

def admin():
    client = AdminClient({"bootstrap.servers": bootstrap})
    for future in client.create_topics([NewTopic(topic, 1, -1), NewTopic(topic + "-out", 3, -1)]).values():
        future.result(30)

def read(consumer, count):
    values, end = [], time.time() + 60
    while len(values) < count and time.time() < end:
        message = consumer.poll(0.1)
        if message is not None and not message.error():
            values.append(message.value().decode())
    return values

def consumer(name):
    return Consumer({"bootstrap.servers": bootstrap, "group.id": name, "auto.offset.reset": "earliest", "enable.auto.commit": False, "isolation.level": "read_committed"})

def committed(reader):
    end = time.time() + 60
    while True:
        try:
            return reader.committed([TopicPartition(topic, 0)], 30)[0].offset
        except KafkaException:  # librdkafka does not retry when the coordinator has moved
            if time.time() > end:
                raise

def codecs():
    names = ["none", "gzip", "snappy", "lz4", "zstd"]
    for codec in names:
        producer = Producer({"bootstrap.servers": bootstrap, "compression.type": codec})
        producer.produce(topic, codec, partition=0)
        assert producer.flush(30) == 0
    reader = consumer(group + "-codecs")
    reader.assign([TopicPartition(topic, 0, 0)])
    found = read(reader, 5)
    reader.close()
    assert found == names, found

def groups():
    reader = consumer(group)
    reader.subscribe([topic])
    assert len(read(reader, 5)) == 5
    reader.commit(asynchronous=False)
    found = committed(reader)
    reader.close()
    assert found == 5, found

def transactions():
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": topic, "transaction.timeout.ms": 300000})
    producer.init_transactions(30)
    source = consumer(group + "-transactions")
    for i in (1, 2, 3):
        producer.begin_transaction()
        for partition in range(3):
            producer.produce(topic + "-out", "v%d" % i, partition=partition)
        if mode and i == 1:
            assert producer.flush(30) == 0
            print("paused", flush=True)
            sys.stdin.readline()
        producer.send_offsets_to_transaction([TopicPartition(topic, 0, i)], source.consumer_group_metadata(), 30)
        producer.abort_transaction(30) if i == 2 else producer.commit_transaction(30)
    source.assign([TopicPartition(topic + "-out", partition, 0) for partition in range(3)])
    found = sorted(read(source, 6)), committed(source)
    source.close()
    assert found == (["v1"] * 3 + ["v3"] * 3, 3), found

print("version: %s, librdkafka %s" % (version()[0], libversion()[0]))
features = ("codecs", codecs), ("consumer groups", groups), ("transactions", transactions)
for name, feature in ("admin", admin), *((("transactions over a leader kill", transactions),) if mode else features):
    tell(name, feature)
