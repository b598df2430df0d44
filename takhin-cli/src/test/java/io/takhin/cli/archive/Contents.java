package io.takhin.cli.archive;

import static io.takhin.cli.archive.Nodes.require;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Fills a cluster or a standalone node with topics, records, schemas and users, for a new archive. */
record Contents(Node node) {

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private void run(String line) {
        Takhin.on(node, line);
    }

    /** Creates what the rounds use, and enforces permissions. */
    void create() throws IOException {
        for (var user : List.of("ops --super", "shop")) {
            Takhin.on(node, "user create " + user + " --password-file -", Clients.password(user.split(" ", -1)[0]));
        }
        """
        acl allow shop read,write orders
        acl allow shop read,write round- --prefix
        acl allow shop read billing --type group
        acl allow shop write shop- --prefix --type transactional-id
        acl allow shop read typed-value --type subject
        acl deny shop write orders --host 127.49.0.200
        quota set --user shop producer_byte_rate=10MiB consumer_byte_rate=20MiB
        quota set --user shop --client reports request_percentage=150
        quota set --address 127.49.0.200 connection_creation_rate=20
        security enable
        topic set-defaults -c max.message.bytes=2MiB
        topic create orders -p 3 -c retention.ms=-1 -c segment.bytes=1MiB -c segment.ms=30000
        topic create payments -p 2 -c retention.ms=-1 -c deletion.protection=true
        topic create events -c retention.ms=1d -c message.timestamp.type=LogAppendTime -c compression.type=zstd
        topic create empty -p 2
        topic create emptied
        topic create typed -c retention.ms=-1
        topic create keys -c cleanup.policy=compact -c segment.ms=1000 -c min.cleanable.dirty.ratio=0.01\
        """.lines().forEach(this::run);
        if (node.isMember()) {
            Files.writeString(Path.of("secrets/ca.pem"), Takhin.on(node, "security ca"));
        }
        Takhin.on(node, "webhook set ops --after 1s --url-file -", Receiver.URL);
        Takhin.on(node, "produce emptied", lines("gone", 10));
        run("topic trim emptied --to end");
        schemas();
        compact();
    }

    private void schemas() {
        register("money --type protobuf", "syntax = \"proto3\"; message Money { int64 cents = 1; }");
        register(
                "invoice --type protobuf -r money.proto=money --compatibility full",
                "syntax = \"proto3\"; import \"money.proto\"; message Invoice { Money total = 1; }");
        register("hidden --type json", "{\"type\":\"object\",\"properties\":{\"a\":{\"type\":\"string\"}}}");
        run("schema delete hidden");
        register("note --type json", "{\"type\":\"object\"}");
        register("typed-value --type avro", avro(0));
        run("topic alter typed -c schema.validation.value=decode");
    }

    private int register(String arguments, String schema) {
        var line = "schema register " + arguments.replaceFirst(" ", " - ") + " -o json";
        return Takhin.parse(Takhin.on(node, line, schema)).get("id").asInt();
    }

    private static String avro(int version) {
        var fields = IntStream.rangeClosed(0, version)
                .mapToObj("{\"name\":\"f%d\",\"type\":\"int\",\"default\":0}"::formatted)
                .collect(Collectors.joining(","));
        return "{\"type\":\"record\",\"name\":\"Typed\",\"fields\":[" + fields + "]}";
    }

    /** Overwrites keys and deletes one, until the cleaner has removed the first record. */
    private void compact() {
        try (var producer = new Clients(node).producer(Map.of())) {
            IntStream.range(0, 100).forEach(i -> send(producer, new ProducerRecord<>("keys", "k" + i % 10, "v" + i)));
            send(producer, new ProducerRecord<>("keys", "k3", null));
            Nodes.eventually("keys is compacted", () -> {
                producer.send(new ProducerRecord<>("keys", "tick", "rolls the segment"))
                        .get();
                var first = Takhin.on(node, "consume keys -n 1 -f %o");
                require(Integer.parseInt(first) >= 90, "the first offset is " + first);
            });
        }
    }

    /**
     * Makes one change of each kind, so that each stage of a node's history has them all.
     *
     * @return the highest schema id, whose schema is deleted permanently
     */
    int round(int number) {
        """
        topic create round-# doomed -p 2
        topic add-partitions round-# --total 3
        topic alter round-# -c retention.ms=-1 -c retention.bytes=#GiB
        acl allow user-# describe round-#
        acl allow user-# delete round-#
        acl allow user-# delete round-# --remove
        quota set --client client-# consumer_byte_rate=#MiB
        webhook set ops --lag #d\
        """.replace("#", "" + number).lines().forEach(this::run);
        for (var topic : List.of("round-" + number, "doomed", "events")) {
            Takhin.on(node, "produce " + topic + " -H round=" + number, lines(topic, 10));
        }
        run("topic delete doomed");
        run("topic trim events --to " + number);
        Takhin.on(node, "user create user-" + number + " --password-file -", Clients.password("first"));
        Takhin.on(node, "user passwd user-" + number + " --password-file -", Clients.password("user-" + number));
        Takhin.on(node, "user create doomed --password-file -", Clients.password("doomed"));
        run("token create --user doomed");
        run("user delete doomed");
        run("token create --user user-" + number + " --ttl 30d");
        records(number);
        transactions(number);
        register("typed-value --type avro", avro(number));
        Takhin.on(node, "produce typed --encode", "{\"f0\":1,\"f" + number + "\":2}\n");
        int erased = register("erased --type json", "{\"type\":\"string\",\"maxLength\":" + number + "}");
        run("schema delete erased --permanent");
        return erased;
    }

    private void records(int number) {
        for (var codec : CODECS) {
            try (var producer = new Clients(node, "shop").producer(Map.of("compression.type", codec))) {
                for (int i = 0; i < 12; i++) {
                    var value = i == 0 ? null : i == 1 ? "" : "%s %d.%d \0\u00ff".formatted(codec, number, i);
                    var record = new ProducerRecord<>("orders", i % 3, i % 4 == 2 ? null : "customer-" + i, value);
                    record.headers()
                            .add("codec", codec.getBytes(StandardCharsets.UTF_8))
                            .add("none", null);
                    send(producer, record);
                }
            }
        }
        Takhin.on(node, "produce keys -k k" + (number + 3), "round " + number + "\n");
    }

    private void transactions(int number) {
        try (var producer = new Clients(node).producer(Map.of("transactional.id", "shop-closed"))) {
            producer.initTransactions();
            pay(producer, "aborted " + number, "payer", 1000);
            producer.abortTransaction();
            pay(producer, "committed " + number, "payer", number);
            producer.commitTransaction();
        }
    }

    /** Leaves a transaction open, with records and an offset; a committed record follows it. */
    KafkaProducer<String, String> openTransaction() {
        var producer = new Clients(node)
                .producer(Map.of("transactional.id", NewWrites.OPEN_TRANSACTION, "transaction.timeout.ms", 86_400_000));
        producer.initTransactions();
        pay(producer, "open", "undecided", 7);
        Takhin.on(node, "produce payments -p 0", NewWrites.AFTER_OPEN + "\n");
        return producer;
    }

    @SuppressWarnings("removal") // A consumer would have to join the group to give its metadata.
    private static void pay(KafkaProducer<String, String> producer, String value, String group, long offset) {
        producer.beginTransaction();
        send(producer, new ProducerRecord<>("payments", 0, "a", value));
        send(producer, new ProducerRecord<>("payments", 1, "b", value));
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)),
                new ConsumerGroupMetadata(group));
    }

    /** Returns when the record is acknowledged. */
    static void send(KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        try {
            producer.send(record).get();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("could not write " + record, e);
        }
    }

    static String lines(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + " " + i + "\n").collect(Collectors.joining());
    }
}
