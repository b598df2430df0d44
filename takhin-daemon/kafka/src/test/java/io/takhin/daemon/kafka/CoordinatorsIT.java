package io.takhin.daemon.kafka;

import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.Pattern;
import io.takhin.common.security.Acl.Permission;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.SetAuthorization;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real consumers and transactional producers with one node, including its restart. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
class CoordinatorsIT {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

    @Parameter
    KafkaTestNode.Kind kind;

    @TempDir
    private Path data;

    private KafkaTestNode node;

    @BeforeEach
    void start() throws Exception {
        node = KafkaTestNode.start(data, kind);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var config = new HashMap<String, Object>(more);
        config.put("bootstrap.servers", node.bootstrap());
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(String group, String protocol) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "isolation.level",
                        "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** Reads until this many values are available. */
    private static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        var values = new ArrayList<String>();
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (values.size() < count && System.nanoTime() < deadline) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                values.add(record.value());
            }
        }
        return values;
    }

    private void createOffsetsTopicWithKafkasLimit() throws Exception {
        var topic = new NewTopic("__consumer_offsets", 3, (short) 1)
                .configs(Map.of("cleanup.policy", "compact", "max.message.bytes", "1048588"));
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private void produce(String topic, String... values) throws Exception {
        try (var producer = producer(Map.of())) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(topic, 0, "k", value)).get();
            }
        }
    }

    /** Each record of the coordinator is a commit that the producer waits for (ADR 43). */
    @Test
    void aRepeatedTransactionNeedsThreeRecordsOfItsCoordinator() throws Exception {
        try (var producer = producer(Map.of("transactional.id", "x"));
                var consumer = consumer("g", "classic")) {
            // Given
            producer.initTransactions();
            transact(producer, consumer);
            long before = transactionRecords(consumer);

            // When
            for (int i = 0; i < 10; i++) {
                transact(producer, consumer);
            }

            // Then: the completion of the first and of the last one may be written after they were counted
            long records = transactionRecords(consumer) - before;
            assertTrue(Math.abs(records - 30) <= 1, records + " records");
        }
    }

    /** Adds three partitions and the offsets with one request each. */
    private static void transact(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer)
            throws Exception {
        producer.beginTransaction();
        for (int partition = 0; partition < 3; partition++) {
            producer.send(new ProducerRecord<>("t", partition, "k", "v")).get();
        }
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(1)), consumer.groupMetadata());
        producer.commitTransaction();
    }

    private static long transactionRecords(KafkaConsumer<String, String> consumer) {
        var partitions = consumer.partitionsFor("__transaction_state").stream()
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
        return consumer.endOffsets(partitions).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void keepsCommittedOffsetsOverARestart(String protocol) throws Exception {
        // Given
        produce("t", "a", "b", "c");
        try (var consumer = consumer("g", protocol)) {
            consumer.subscribe(List.of("t"));
            assertEquals(List.of("a", "b", "c"), read(consumer, 3));
            consumer.commitSync(Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(2, "note")));
        }

        // When
        node.close();
        node = KafkaTestNode.start(data, kind);

        // Then
        try (var consumer = consumer("g", protocol)) {
            var partition = new TopicPartition("t", 0);
            var committed = consumer.committed(Set.of(partition), AWAIT_TIMEOUT);
            assertEquals(2, committed.get(partition).offset());
            assertEquals("note", committed.get(partition).metadata());
            consumer.subscribe(List.of("t"));
            assertEquals(List.of("c"), read(consumer, 1));
        }
    }

    @Test
    void commitsAndDeletesTheOffsetsOfAGroupThatNeedMoreThanAMegabyte() throws Exception {
        // Given a long name, so that few partitions are enough
        var group = "g".repeat(30_000);
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int partition = 0; partition < 50; partition++) {
            offsets.put(new TopicPartition("t", partition), new OffsetAndMetadata(0));
        }
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("t", offsets.size(), (short) 1)))
                    .all()
                    .get();

            // When
            admin.alterConsumerGroupOffsets(group, offsets).all().get();
            admin.deleteConsumerGroups(List.of(group)).all().get();

            // Then
            assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
        }
    }

    @Test
    void aGroupWithAnUnreadableRecordKeepsItsEarlierOffsets() throws Exception {
        // Given a group whose newest offset can't be read
        produce("t", "a", "b", "c");
        var partition = new TopicPartition("t", 0);
        try (var consumer = consumer("g", "classic")) {
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2)));
        }
        var offsets = node.backend().metadata().topic("__consumer_offsets").orElseThrow();
        var key = new GroupCoordinatorRecordSerde()
                .serializeKey(CoordinatorRecord.tombstone(
                        new OffsetCommitKey().setGroup("g").setTopic("t").setPartition(0)));
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(key, new byte[] {0, 3, 1}));
        int number = Utils.abs("g".hashCode()) % offsets.partitionCount();
        done(node.backend().append(offsets.partition(number), AppendRequest.fromCoordinator(batch.buffer())));

        // When
        node.close();
        node = KafkaTestNode.start(data, kind);

        // Then
        try (var consumer = consumer("g", "classic")) {
            assertEquals(
                    2,
                    consumer.committed(Set.of(partition), AWAIT_TIMEOUT)
                            .get(partition)
                            .offset());
            var problem = node.coordinators().unreadable().orElseThrow();
            assertTrue(problem.startsWith("a record of consumer group g at offset "), problem);
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(3)));
            assertEquals(Optional.empty(), node.coordinators().unreadable());
        }

        // When it is unreadable again, and deleted
        done(node.backend().append(offsets.partition(number), AppendRequest.fromCoordinator(batch.buffer())));
        node.close();
        node = KafkaTestNode.start(data, kind);
        try (var consumer = consumer("g", "classic")) {
            assertEquals(
                    3,
                    consumer.committed(Set.of(partition), AWAIT_TIMEOUT)
                            .get(partition)
                            .offset());
            assertEquals(1, node.coordinators().deleteUnreadable());

            // Then
            long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
            while (consumer.committed(Set.of(partition), AWAIT_TIMEOUT).get(partition) != null) {
                assertTrue(System.nanoTime() - deadline < 0, "still committed");
            }
            assertEquals(Optional.empty(), node.coordinators().unreadable());
        }
    }

    @Test
    void returnsOnlyCommittedTransactionsAndFencesTheOlderProducer() throws Exception {
        // Given
        var old = producer(Map.of("transactional.id", "x"));
        old.initTransactions();
        old.beginTransaction();
        var _ = old.send(new ProducerRecord<>("t", 0, "k", "aborted"));
        old.abortTransaction();
        old.beginTransaction();
        var _ = old.send(new ProducerRecord<>("t", 0, "k", "left open"));
        old.flush();

        // When
        try (var newer = producer(Map.of("transactional.id", "x"))) {
            newer.initTransactions();
            newer.beginTransaction();
            var _ = newer.send(new ProducerRecord<>("t", 0, "k", "committed"));
            newer.commitTransaction();
        }

        // Then
        try (var consumer = consumer("g", "consumer")) {
            consumer.subscribe(List.of("t"));
            assertEquals(List.of("committed"), read(consumer, 1));
        }
        assertThrows(ProducerFencedException.class, old::commitTransaction);
        old.close(Duration.ZERO);
    }

    @Test
    void abortsATransactionAfterItsTimeoutAndFencesItsProducer() throws Exception {
        // Given
        try (var slow = producer(Map.of("transactional.id", "slow", "transaction.timeout.ms", 1000))) {
            slow.initTransactions();
            slow.beginTransaction();
            var _ = slow.send(new ProducerRecord<>("t", 0, "k", "late"));
            slow.flush();
            produce("t", "plain");

            // When
            List<String> seen;
            try (var consumer = consumer("g", "classic")) {
                consumer.subscribe(List.of("t"));
                seen = read(consumer, 1);
            }

            // Then
            assertEquals(List.of("plain"), seen);
            assertThrows(ProducerFencedException.class, slow::commitTransaction);
        }
    }

    @Test
    void completesADecidedTransactionAndItsOffsetsAfterARestart() throws Exception {
        // Given
        produce("in", "1", "2", "3");
        try (var consumer = consumer("g", "classic");
                var producer = producer(Map.of("transactional.id", "ctp"))) {
            producer.initTransactions();
            consumer.subscribe(List.of("in"));
            var read = read(consumer, 3);
            producer.beginTransaction();
            for (var value : read) {
                var _ = producer.send(new ProducerRecord<>("out", 0, "k", value + "!"));
            }
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("in", 0), new OffsetAndMetadata(3)), consumer.groupMetadata());
            producer.commitTransaction();
        }

        // When
        node.close();
        node = KafkaTestNode.start(data, kind);

        // Then
        try (var consumer = consumer("g", "classic");
                var reader = consumer("r", "consumer")) {
            var partition = new TopicPartition("in", 0);
            assertEquals(
                    3,
                    consumer.committed(Set.of(partition), AWAIT_TIMEOUT)
                            .get(partition)
                            .offset());
            reader.subscribe(List.of("out"));
            assertEquals(List.of("1!", "2!", "3!"), read(reader, 3));
        }
    }

    @Test
    void aRegularExpressionMatchesOnlyTopicsThatTheUserMayDescribe() throws Exception {
        // Given
        produce("mine", "a");
        produce("secret", "b");
        var acls = Map.of(ResourceType.TOPIC, "mine", ResourceType.GROUP, "g").entrySet().stream()
                .map(of -> new Acl(
                        "User:*",
                        Permission.ALLOW,
                        Operation.READ,
                        of.getKey(),
                        Pattern.LITERAL,
                        of.getValue(),
                        Acl.ANY))
                .toList();
        for (var change : List.of(new AlterAcls(acls, List.of()), new SetAuthorization(Authorization.ENFORCE))) {
            node.backend().changeSecurity(change, ChangeOptions.DEFAULT).get();
        }

        // When
        try (var consumer = consumer("g", "consumer")) {
            consumer.subscribe(new SubscriptionPattern(".*"));
            var values = read(consumer, 1);

            // Then
            assertEquals(List.of("a"), values);
            assertEquals(
                    Set.of("mine"),
                    consumer.assignment().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        }
    }

    @Test
    void refusesToDeleteRecordsOfInternalTopics() throws Exception {
        // Given
        produce("in", "1");
        try (var consumer = consumer("g", "classic");
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            consumer.commitSync(Map.of(new TopicPartition("in", 0), new OffsetAndMetadata(1)));

            // When
            var deletion = admin.deleteRecords(
                            Map.of(new TopicPartition("__consumer_offsets", 0), RecordsToDelete.beforeOffset(0)))
                    .all();

            // Then
            var failure = assertThrows(ExecutionException.class, deletion::get);
            assertInstanceOf(InvalidTopicException.class, failure.getCause());
        }
    }

    @Test
    void rejectsATooLargeCommitWithoutReloadingTheGroup() throws Exception {
        // Given 300 offsets with 4 kB of metadata each, and a limit of 1 MiB for a record batch
        createOffsetsTopicWithKafkasLimit();
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("wide", 300, (short) 1)))
                    .all()
                    .get();
        }
        var one = new TopicPartition("wide", 0);
        var all = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int partition = 0; partition < 300; partition++) {
            all.put(new TopicPartition("wide", partition), new OffsetAndMetadata(0, "m".repeat(4000)));
        }
        try (var consumer = consumer("g", "classic")) {
            consumer.commitSync(Map.of(one, new OffsetAndMetadata(5)));

            // When
            assertThrows(KafkaException.class, () -> consumer.commitSync(all, AWAIT_TIMEOUT));

            // Then the group's state was not reloaded, which would take a moment
            assertEquals(5, consumer.committed(Set.of(one)).get(one).offset());
            consumer.commitSync(Map.of(one, new OffsetAndMetadata(6)), Duration.ofSeconds(5));
            assertEquals(6, consumer.committed(Set.of(one)).get(one).offset());
        }
    }

    /** Adds more to each member's assignment than a record of the coordinator's topic can have. */
    public static final class LargeAssignor extends RangeAssignor {

        @Override
        public String name() {
            return "large";
        }

        @Override
        public GroupAssignment assign(Cluster cluster, GroupSubscription subscriptions) {
            var large = new HashMap<String, Assignment>();
            super.assign(cluster, subscriptions)
                    .groupAssignment()
                    .forEach((member, assigned) ->
                            large.put(member, new Assignment(assigned.partitions(), ByteBuffer.allocate(2 << 20))));
            return new GroupAssignment(large);
        }
    }

    @Test
    void rejectsATooLargeAssignmentAndServesTheGroupAndItsNeighbours() throws Exception {
        // Given two groups with the same hash, so that one partition has both
        createOffsetsTopicWithKafkasLimit();
        produce("t", "a");
        var partition = new TopicPartition("t", 0);
        try (var neighbour = consumer("BB", "classic")) {
            neighbour.commitSync(Map.of(partition, new OffsetAndMetadata(1)));

            // When
            try (var leader = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            node.bootstrap(),
                            "group.id",
                            "Aa",
                            "partition.assignment.strategy",
                            LargeAssignor.class.getName()),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                leader.subscribe(List.of("t"));
                assertThrows(KafkaException.class, () -> read(leader, 1));
            }

            // Then
            neighbour.commitSync(Map.of(partition, new OffsetAndMetadata(2)), Duration.ofSeconds(5));
            try (var member = consumer("Aa", "classic")) {
                member.subscribe(List.of("t"));
                assertEquals(List.of("a"), read(member, 1));
            }
        }
    }
}
