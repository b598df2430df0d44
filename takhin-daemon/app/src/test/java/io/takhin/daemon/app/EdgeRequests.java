package io.takhin.daemon.app;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Configs as deployments have them, and requests at the edges of limits, for any broker. Each has a name, and a result
 * in words that does not depend on time or order.
 */
final class EdgeRequests {
    private static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final List<String> TOPIC_CONFIGS = List.of(
            "max.message.bytes=10000000",
            "max.message.bytes=52428800",
            "max.message.bytes=2147483647",
            "max.message.bytes=0",
            "max.message.bytes=-1",
            "cleanup.policy=",
            "cleanup.policy=compact,delete",
            "cleanup.policy=none",
            "retention.ms=-1 retention.bytes=-1",
            "retention.ms=9223372036854775807",
            "retention.ms=7d",
            "segment.bytes=1048576",
            "segment.bytes=2147483647",
            "segment.bytes=1000",
            "segment.ms=100 min.cleanable.dirty.ratio=0.01 delete.retention.ms=100",
            "segment.index.bytes=52428800",
            "segment.index.bytes=512",
            "index.interval.bytes=0",
            "file.delete.delay.ms=86400000",
            "min.insync.replicas=2",
            "unclean.leader.election.enable=true",
            "flush.messages=1 flush.ms=0",
            "preallocate=true",
            "compression.type=zstd compression.zstd.level=19",
            "compression.zstd.level=22",
            "compression.type=gzip compression.gzip.level=9",
            "compression.type=brotli",
            "message.timestamp.type=LogAppendTime",
            "min.compaction.lag.ms=2 max.compaction.lag.ms=1",
            "message.format.version=2.8",
            "remote.storage.enable=false local.retention.ms=-2",
            "remote.storage.enable=true",
            "leader.replication.throttled.replicas=*");

    private static final List<String> BROKER_CONFIGS = List.of(
            "message.max.bytes=50000000",
            "log.retention.ms=86400000",
            "log.retention.hours=24",
            "log.cleanup.policy=compact",
            "log.segment.bytes=536870912",
            "compression.type=lz4",
            "min.insync.replicas=1",
            "max.connections=100000",
            "max.connections.per.ip=1000",
            "max.connection.creation.rate=100",
            "num.io.threads=16",
            "log.cleaner.threads=2",
            "producer.id.expiration.ms=3600000",
            "auto.create.topics.enable=false",
            "message.max.bytes=many");

    private final String address;
    private final Admin admin;
    private final Map<String, String> results = new LinkedHashMap<>();

    private EdgeRequests(String address, Admin admin) {
        this.address = address;
        this.admin = admin;
    }

    /** Sends all of them to a new cluster of one node, and returns the results by their names. */
    static Map<String, String> run(String address) {
        try (var admin = Admin.create(
                Map.of("bootstrap.servers", address, "default.api.timeout.ms", (int) TIMEOUT.toMillis()))) {
            var requests = new EdgeRequests(address, admin);
            requests.configs();
            requests.records();
            requests.consumerGroups();
            requests.quotas();
            return requests.results;
        }
    }

    /** Notes what a request returns, or the name of its error. */
    private void note(String name, Callable<?> request) {
        try {
            results.put(name, Objects.toString(request.call(), "accepted"));
        } catch (Exception e) {
            var cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
            results.put(
                    name, cause.getClass().getSimpleName() + (cause.getMessage() == null ? " without a message" : ""));
        }
    }

    private static Map<String, String> parse(String configs) {
        return Stream.of(configs.split(" "))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private void configs() {
        for (var configs : TOPIC_CONFIGS) {
            note(
                    "topic with `" + configs + "`",
                    () -> validate(new NewTopic("t", 1, (short) 1).configs(parse(configs))));
        }
        for (int partitions : List.of(1000, 1500)) {
            var replicas = IntStream.range(0, partitions)
                    .mapToObj(n -> n + ":1," + n + ":2," + n + ":3")
                    .collect(Collectors.joining(","));
            note(
                    "topic with throttled replicas for " + partitions + " partitions",
                    () -> validate(new NewTopic("t", 1, (short) 1)
                            .configs(Map.of(
                                    "leader.replication.throttled.replicas",
                                    replicas,
                                    "follower.replication.throttled.replicas",
                                    replicas))));
        }
        for (int length : List.of(249, 250)) {
            note(
                    "topic name of " + length + " characters",
                    () -> validate(new NewTopic("n".repeat(length), 1, (short) 1)));
        }
        note("topic named `__consumer.offsets`", () -> validate(new NewTopic("__consumer.offsets", 1, (short) 1)));
        for (int partitions : List.of(0, 5000, 10_001)) {
            note("topic with " + partitions + " partitions", () -> validate(new NewTopic("t", partitions, (short) 1)));
        }
        note("topic with more replicas than nodes", () -> validate(new NewTopic("t", 1, (short) 3)));
        for (var config : BROKER_CONFIGS) {
            note(
                    "cluster with `" + config + "`",
                    () -> admin.incrementalAlterConfigs(
                                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), set(config)),
                                    new AlterConfigsOptions().validateOnly(true))
                            .all()
                            .get());
        }
        note(
                "configs of 200 consumer groups",
                () -> admin.incrementalAlterConfigs(IntStream.range(0, 200)
                                .boxed()
                                .collect(Collectors.toMap(
                                        n -> new ConfigResource(ConfigResource.Type.GROUP, "service-" + n),
                                        _ -> set("consumer.session.timeout.ms=50000"))))
                        .all()
                        .get());
    }

    private Object validate(NewTopic topic) throws InterruptedException, ExecutionException {
        return admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                .all()
                .get();
    }

    private static Collection<AlterConfigOp> set(String configs) {
        return parse(configs).entrySet().stream()
                .map(config -> new AlterConfigOp(
                        new ConfigEntry(config.getKey(), config.getValue()), AlterConfigOp.OpType.SET))
                .toList();
    }

    private void records() {
        note(
                "a default of 50 MB for all topics",
                () -> admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, ""), set("message.max.bytes=50000000")))
                        .all()
                        .get());
        create("large", "max.message.bytes=200000000");
        create("small", "max.message.bytes=1000000");
        create("forever", "cleanup.policy=");
        create("compacted", "cleanup.policy=compact");
        create("recompressed", "max.message.bytes=200000000 compression.type=lz4");
        note("record of 64 MiB", () -> roundTrip("large", "none", 64 * MIB));
        note("record of 64 MiB with lz4", () -> roundTrip("large", "lz4", 64 * MIB));
        note("record of 66 MiB", () -> roundTrip("large", "none", 66 * MIB));
        note("record of 110 MiB", () -> roundTrip("large", "none", 110 * MIB));
        note(
                "record of 10 MiB for a topic with another compression",
                () -> roundTrip("recompressed", "none", 10 * MIB));
        note(
                "record of 20 MiB for a topic with another compression",
                () -> roundTrip("recompressed", "none", 20 * MIB));
        note("record above max.message.bytes", () -> roundTrip("small", "none", 10 * MIB));
        for (var topic : List.of("forever", "compacted", "small")) {
            var partition = new TopicPartition(topic, 0);
            note(
                    "DeleteRecords in topic " + topic,
                    () -> roundTrip(topic, "none", 1) + ", then start at "
                            + admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                                    .lowWatermarks()
                                    .get(partition)
                                    .get()
                                    .lowWatermark());
        }
        var small = new TopicPartition("small", 0);
        note(
                "DeleteRecords beyond the end",
                () -> admin.deleteRecords(Map.of(small, RecordsToDelete.beforeOffset(9)))
                        .all()
                        .get());
        note(
                "DescribeProducers",
                () -> admin.describeProducers(List.of(small)).partitionResult(small).get().activeProducers().stream()
                        .map(producer -> "epoch " + producer.producerEpoch() + ", sequence " + producer.lastSequence())
                        .toList());
        for (int minutes : List.of(15, 60)) {
            note("transaction with a timeout of " + minutes + " minutes", () -> transaction(minutes));
        }
    }

    private void create(String topic, String configs) {
        note(
                "creating topic " + topic,
                () -> admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(parse(configs))))
                        .all()
                        .get());
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
        var config = new HashMap<>(more);
        config.putAll(Map.of("bootstrap.servers", address, "max.request.size", 128 * MIB, "buffer.memory", 128 * MIB));
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
        var config = new HashMap<>(more);
        config.putAll(Map.of(
                "bootstrap.servers",
                address,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                50));
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private String roundTrip(String topic, String compression, int bytes)
            throws InterruptedException, ExecutionException {
        var value = new byte[bytes];
        for (int at = 0; at < bytes; at += 1000) {
            value[at] = (byte) (at / 1000);
        }
        long offset;
        // Without retries, a closed connection is reported as such.
        try (var producer = producer(
                bytes > 100 * MIB
                        ? Map.of("retries", 0, "enable.idempotence", false)
                        : Map.of("compression.type", compression))) {
            offset = producer.send(new ProducerRecord<>(topic, new byte[1], value))
                    .get()
                    .offset();
        }
        try (var consumer = consumer(Map.of())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), offset);
            return Arrays.equals(value, consumer.poll(TIMEOUT).iterator().next().value()) ? "stored" : "changed";
        }
    }

    private String transaction(int timeoutMinutes) {
        try (var producer =
                producer(Map.of("transactional.id", "txn", "transaction.timeout.ms", timeoutMinutes * 60_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("small", new byte[1]));
            producer.commitTransaction();
            return "committed";
        }
    }

    private void consumerGroups() {
        var names = IntStream.range(0, 400)
                .mapToObj(n -> "|company\\.domain\\.service-" + n + "\\.v[0-9]+")
                .collect(Collectors.joining());
        note("subscription pattern with 400 topics", () -> subscribe("listing", "small" + names));
        note(
                "subscription pattern that expands to 60,000 characters",
                () -> subscribe("repeating", "small|" + "a{1000}".repeat(60)));
        note("invalid subscription pattern", () -> subscribe("invalid", "small("));
        note(
                "ListTransactions with a pattern of 400 names",
                () -> admin.listTransactions(
                                new ListTransactionsOptions().filterOnTransactionalIdPattern("txn" + names))
                        .all()
                        .get()
                        .size());
        for (int length : List.of(4096, 4097)) {
            note(
                    "committed offset with " + length + " characters of metadata",
                    () -> admin.alterConsumerGroupOffsets(
                                    "manual",
                                    Map.of(
                                            new TopicPartition("small", 0),
                                            new OffsetAndMetadata(1, "m".repeat(length))))
                            .all()
                            .get());
        }
    }

    private String subscribe(String group, String pattern) {
        try (var consumer = consumer(Map.of("group.id", group, "group.protocol", "consumer"))) {
            consumer.subscribe(new SubscriptionPattern(pattern));
            return "reads " + consumer.poll(TIMEOUT).partitions();
        }
    }

    private void quotas() {
        for (var ip : List.of("10.0.0.1", "::1", "2001:DB8:0::1", "localhost", "10.0.0.0/8")) {
            note(
                    "quota for address `" + ip + "`",
                    () -> quota(ClientQuotaEntity.IP, ip, "connection_creation_rate", 1000));
        }
        note(
                "quota for a client id of 255 characters",
                () -> quota(ClientQuotaEntity.CLIENT_ID, "c".repeat(255), "producer_byte_rate", 1e9));
        note(
                "quota for a client id of 256 characters",
                () -> quota(ClientQuotaEntity.CLIENT_ID, "c".repeat(256), "producer_byte_rate", 1e9));
        note(
                "quota for a distinguished name",
                () -> quota(ClientQuotaEntity.USER, "CN=shop,OU=web,O=Example Inc.", "consumer_byte_rate", 1e9));
        note("quota of 0", () -> quota(ClientQuotaEntity.USER, "shop", "consumer_byte_rate", 0));
        note("quota with a fraction of a byte", () -> quota(ClientQuotaEntity.USER, "shop", "consumer_byte_rate", 1.5));
    }

    /** Kafka's broker learns of a change after its controller has answered, so the lookup is repeated. */
    private String quota(String type, String name, String limit, double value)
            throws InterruptedException, ExecutionException {
        var entity = new ClientQuotaEntity(Map.of(type, name));
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(limit, value)))))
                .all()
                .get();
        var filter = ClientQuotaFilter.containsOnly(List.of(ClientQuotaFilterComponent.ofEntity(type, name)));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            if (admin.describeClientQuotas(filter).entities().get().containsKey(entity)) {
                return "found";
            }
        }
        return "not found";
    }
}
