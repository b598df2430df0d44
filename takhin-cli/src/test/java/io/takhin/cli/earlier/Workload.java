package io.takhin.cli.earlier;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Fills a cluster of a37c4adc4 with one of everything that Kafka's clients can store. It uses only those clients,
 * because the script of the archive runs it as a source file.
 */
final class Workload {

    /** The setting {@code topics.configs} of the old nodes. The last default has no name as a broker config. */
    static final String TOPIC_DEFAULTS = "retention.ms=-1,max.message.bytes=2000000,segment.ms=86400000,"
            + "min.insync.replicas=3,errors.deadletterqueue.group.enable=true";

    private final Map<String, Object> client;
    private final Admin admin;

    private Workload(Map<String, Object> client, Admin admin) {
        this.client = client;
        this.admin = admin;
    }

    /** Takes a Kafka address and a step: {@code fill}, {@code request}, {@code open} or {@code show FILE}. */
    public static void main(String[] arguments) throws IOException, ExecutionException, InterruptedException {
        var ops = login(arguments[0], "ops");
        switch (arguments[1]) {
            case "fill" -> fill(ops);
            case "request" -> requestDeadLetters(login(arguments[0], "shop"));
            case "open" -> leaveTransactionOpen(ops);
            case "show" -> Files.write(Path.of(arguments[2]), ClientView.of(ops));
            default -> throw new IllegalArgumentException("unknown step " + arguments[1]);
        }
    }

    /** The configs of a client that logs in. A user's password is its name followed by {@code -password}. */
    static Map<String, Object> login(String address, String user) {
        return Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + user + "-password\";");
    }

    static void fill(Map<String, Object> client) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(client)) {
            var workload = new Workload(client, admin);
            workload.createTopics();
            workload.writeRecords();
            workload.createGroups();
            workload.grantAccess();
        }
    }

    private void createTopics() throws ExecutionException, InterruptedException {
        set(admin, new ConfigResource(ConfigResource.Type.BROKER, ""), "log.roll.ms", "172800000");
        admin.createTopics(List.of(
                        topic("orders", 2, Map.of("min.insync.replicas", "3", "deletion.protection", "true")),
                        topic("payments", 1, Map.of("max.message.bytes", "500000")),
                        topic("jobs", 1, Map.of("min.insync.replicas", "2")),
                        topic("dlq.jobs", 1, Map.of())))
                .all()
                .get();
    }

    private static NewTopic topic(String name, int partitions, Map<String, String> configs) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(configs);
    }

    private void writeRecords() throws ExecutionException, InterruptedException {
        try (var producer = producer(client, "compression.type", "gzip")) {
            for (int number = 0; number < 6; number++) {
                var order = new ProducerRecord<>("orders", number % 2, "k" + number, number == 5 ? null : "o" + number);
                order.headers().add("trace", ("t" + number).getBytes(StandardCharsets.UTF_8));
                producer.send(order).get();
                producer.send(new ProducerRecord<>("jobs", "j" + number)).get();
            }
        }
        try (var producer = producer(client, "transactional.id", "till")) {
            producer.initTransactions();
            for (var value : List.of("trimmed", "aborted", "committed")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        admin.deleteRecords(Map.of(new TopicPartition("payments", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
    }

    private void createGroups() throws ExecutionException, InterruptedException {
        admin.alterConsumerGroupOffsets(
                        "billing",
                        Map.of(
                                new TopicPartition("orders", 0), new OffsetAndMetadata(2, "invoice 7"),
                                new TopicPartition("orders", 1), new OffsetAndMetadata(1)))
                .all()
                .get();
        set(admin, group("billing"), "consumer.session.timeout.ms", "50000");
        set(admin, group("workers"), "share.auto.offset.reset", "earliest");
        var configs = new HashMap<>(client);
        configs.putAll(Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit"));
        try (var member = new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("jobs"));
            var jobs = member.poll(Duration.ofMinutes(1));
            for (var job : jobs) {
                if (List.of("j0", "j1", "j3").contains(job.value())) {
                    member.acknowledge(job);
                }
            }
            var failures = member.commitSync().values();
            if (jobs.count() != 6 || failures.stream().anyMatch(Optional::isPresent)) {
                throw new IllegalStateException("got " + jobs.count() + " jobs, acknowledged with " + failures);
            }
        }
    }

    private void grantAccess() throws ExecutionException, InterruptedException {
        var keys = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("shop", keys, "shop-password")))
                .all()
                .get();
        admin.createAcls(List.of(
                        acl(ResourceType.TOPIC, "ord", PatternType.PREFIXED, AclOperation.READ, true),
                        acl(ResourceType.TOPIC, "payments", PatternType.LITERAL, AclOperation.WRITE, false),
                        acl(ResourceType.TOPIC, "dlq.jobs", PatternType.LITERAL, AclOperation.ALL, true),
                        acl(ResourceType.GROUP, "workers", PatternType.LITERAL, AclOperation.ALTER_CONFIGS, true)))
                .all()
                .get();
        var limit = new ClientQuotaAlteration.Op("producer_byte_rate", 1_048_576.0);
        admin.alterClientQuotas(List.of(
                        new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "shop")), List.of(limit))))
                .all()
                .get();
    }

    private static AclBinding acl(
            ResourceType type, String name, PatternType pattern, AclOperation operation, boolean allows) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(
                        "User:shop", "*", operation, allows ? AclPermissionType.ALLOW : AclPermissionType.DENY));
    }

    /** Enables dead letters for the share group. The cluster remembers who did, unless that user may alter it. */
    static void requestDeadLetters(Map<String, Object> client) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(client)) {
            set(admin, group("workers"), "errors.deadletterqueue.topic.name", "dlq.jobs");
            set(admin, group("workers"), "errors.deadletterqueue.copy.record.enable", "true");
        }
    }

    /** Ends the process. */
    private static void leaveTransactionOpen(Map<String, Object> client)
            throws ExecutionException, InterruptedException {
        var configs = new HashMap<>(client);
        configs.put("transaction.timeout.ms", "900000");
        var producer = producer(configs, "transactional.id", "till");
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", "open")).get();
        // Closing the producer would abort the transaction.
        Runtime.getRuntime().halt(0);
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> client, String name, String value) {
        var configs = new HashMap<>(client);
        configs.put(name, value);
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    private static ConfigResource group(String id) {
        return new ConfigResource(ConfigResource.Type.GROUP, id);
    }

    private static void set(Admin admin, ConfigResource resource, String name, String value)
            throws ExecutionException, InterruptedException {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }
}
