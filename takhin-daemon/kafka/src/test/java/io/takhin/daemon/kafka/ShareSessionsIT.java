package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Share sessions, with requests that Kafka's client would not send. Each test has a share group of its name. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
class ShareSessionsIT {

    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final short VERSION = ApiKeys.SHARE_FETCH.latestVersion();

    @TempDir
    static Path data;

    private static KafkaTestNode node;
    private static Admin admin;
    private static Uuid topicId;

    @Parameter
    KafkaTestNode.Kind kind;

    private String group = "";

    @BeforeParameterizedClassInvocation
    static void start(KafkaTestNode.Kind kind) throws Exception {
        node = KafkaTestNode.start(Files.createDirectory(data.resolve(kind.name())), kind);
        admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
        var created = node.backend().createTopic(new NewTopic(JOBS.topic(), 1, 1, Map.of()), ChangeOptions.DEFAULT);
        topicId = TopicIds.uuid(KafkaErrors.require(created.join()).id());
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrap(), "linger.ms", 60_000),
                new StringSerializer(),
                new StringSerializer())) {
            Stream.of("a", "b", "c").forEach(value -> {
                var _ = producer.send(new ProducerRecord<>(JOBS.topic(), value));
            });
        }
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    static void stop() throws Exception {
        admin.close();
        node.close();
    }

    @BeforeEach
    void create(TestInfo test) throws Exception {
        group = test.getTestMethod().orElseThrow().getName();
        ShareClients.configure(admin, group, Map.of("share.record.lock.duration.ms", "3600000"));
        seek(0);
    }

    @Test
    void releasesTheRecordsOfAClosedConnection() throws Exception {
        // Given
        try (var crashing = new Member("crashing")) {
            assertEquals("0-2/1", acquired(crashing.fetch(60_000)));
        }

        // When, Then
        try (var other = new Member("other")) {
            assertEquals("0-2/2", acquired(other.fetch(60_000)));
        }
    }

    @Test
    void followsASeekWhileAFormerMemberKeepsItsSession() throws Exception {
        try (var former = new Member("former");
                var next = new Member("next")) {
            // Given
            former.fetch(60_000);
            assertEquals(Errors.NONE, acknowledgeError(former.fetch(0, range(0, 2, 1))));
            while (start(group) < 3) {
                former.fetch(100);
            }

            // When
            seek(1);

            // Then
            var answer = next.fetch(60_000);
            assertEquals("1-2/1", acquired(acquired(answer).isEmpty() ? next.fetch(60_000) : answer));
        }
    }

    @Test
    void refusesInvalidAcknowledgementsAndChangesNothing() throws Exception {
        try (var member = new Member("member");
                var other = new Member("other")) {
            // Given
            member.fetch(60_000);
            other.fetch(0);

            // When, Then
            for (var invalid : List.of(
                    range(2, 1, 1),
                    range(-1, 1, 1),
                    range(0, 2),
                    range(0, 2, 1, 1),
                    range(0, 2, 9),
                    range(0, 2, 4),
                    range(0, Long.MAX_VALUE, 1))) {
                assertEquals(Errors.INVALID_REQUEST, acknowledgeError(member.fetch(0, invalid)), invalid.toString());
            }
            assertEquals(Errors.INVALID_REQUEST, acknowledgeError(member.fetch(0, range(0, 1, 1), range(1, 2, 1))));
            assertEquals(Errors.INVALID_RECORD_STATE, acknowledgeError(other.fetch(0, range(0, 2, 1))));
            assertEquals(Errors.NONE, acknowledgeError(member.fetch(0, range(0, 2, 1, 2, 1))));
            assertEquals("1-1/2", acquired(other.fetch(60_000)));
        }
    }

    @Test
    void locksNothingForAMemberThatLostItsPermissionOnTheTopic() throws Exception {
        try (var member = new Member("member")) {
            // Given
            member.fetch(60_000);
            assertEquals(Errors.NONE, acknowledgeError(member.fetch(0, range(0, 0, 2))));
            var groups = new Acl(
                    "User:*",
                    Acl.Permission.ALLOW,
                    Operation.READ,
                    ResourceType.GROUP,
                    Acl.Pattern.LITERAL,
                    Acl.ANY,
                    Acl.ANY);
            change(new SecurityChange.AlterAcls(List.of(groups), List.of()));

            // When
            change(new SecurityChange.SetAuthorization(Authorization.ENFORCE));
            ShareFetchResponseData.PartitionData refused;
            try {
                refused = member.fetch(60_000, range(1, 2, 1));
            } finally {
                change(new SecurityChange.SetAuthorization(Authorization.OFF));
            }

            // Then
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), refused.errorCode());
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, acknowledgeError(refused));
            assertEquals("0-0/2", acquired(member.fetch(60_000)));
        }
    }

    @Test
    void refusesSessionsBeyondTheMemoryOfTheirAddressUntilOthersEnd() throws Exception {
        // Given
        var id = "m".repeat(30_000);
        long sessionsMax = Runtime.getRuntime().maxMemory() / id.length();
        var error = Errors.NONE;

        // When
        try (var flood = new Member("")) {
            for (int i = 0; i < sessionsMax && error == Errors.NONE; i++) {
                error = flood.send(new ShareFetchRequestData().setGroupId(group).setMemberId(id + i))
                        .error();
            }
            try (var elsewhere = new Member(id, "127.0.0.2")) {
                assertEquals("0-2/1", acquired(elsewhere.fetch(60_000)));
            }
        }

        // Then
        assertEquals(Errors.SHARE_SESSION_LIMIT_REACHED, error);
        try (var later = new Member("")) {
            var request = new ShareFetchRequestData()
                    .setGroupId(group)
                    .setMemberId(id)
                    .setMaxWaitMs(100);
            assertTrue(IntStream.range(0, 600).anyMatch(_ -> later.send(request).error() == Errors.NONE));
        }
    }

    @Test
    void keepsASessionAndItsLocksWhenALargeTopicIsDeleted() throws Exception {
        var backend = node.backend();
        try (var member = new Member("member")) {
            // Given
            assertEquals("0-2/1", acquired(member.fetch(60_000)));
            var large = KafkaErrors.require(
                    backend.createTopic(new NewTopic("large", 500, 1, Map.of()), ChangeOptions.DEFAULT)
                            .join());
            var topic = new FetchTopic().setTopicId(TopicIds.uuid(large.id()));
            IntStream.range(0, 500)
                    .forEach(number -> topic.partitions().add(new FetchPartition().setPartitionIndex(number)));
            var request = member.next();
            request.topics().add(topic);
            assertEquals(Errors.NONE, member.send(request).error());

            // When
            KafkaErrors.require(backend.delete("large", ChangeOptions.DEFAULT).join());

            // Then
            assertEquals(Errors.NONE, acknowledgeError(member.fetch(0, range(0, 2, 1))));
        }
    }

    @Test
    void refusesASessionWithManyMissingTopics() throws Exception {
        // Given
        var request = new ShareFetchRequestData().setGroupId(group).setMemberId("member");
        for (int n = 0; n < 201; n++) {
            var topic = new FetchTopic().setTopicId(new Uuid(1, n));
            topic.partitions().add(new FetchPartition());
            request.topics().add(topic);
        }

        // When, Then
        try (var member = new Member("member")) {
            assertEquals(
                    Errors.SHARE_SESSION_LIMIT_REACHED, member.send(request).error());
        }
    }

    @Test
    void countsDeliveredBytesTowardsTheQuotaOfConsumers() throws Exception {
        // Given
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, RawClient.ID));
        var quotas = node.listener().quotas();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1.0)))))
                .all()
                .get();
        quotas.update(node.backend()::metadata);

        // When
        try (var member = new Member("member")) {
            assertEquals("0-2/1", acquired(member.fetch(60_000)));
        } finally {
            quotas.update(() -> MetadataImage.EMPTY);
        }

        // Then
        assertTrue(quotas.throttledMs() > 0);
    }

    private static void change(SecurityChange change) {
        KafkaErrors.require(
                node.backend().changeSecurity(change, ChangeOptions.DEFAULT).join());
    }

    private static long start(String group) throws Exception {
        var offsets = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
        return Objects.requireNonNull(
                        offsets.partitionsToOffsetInfo(group).get().get(JOBS))
                .startOffset();
    }

    private void seek(long offset) throws Exception {
        admin.alterShareGroupOffsets(group, Map.of(JOBS, offset)).all().get();
    }

    private static AcknowledgementBatch range(long first, long last, int... types) {
        return new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(
                        IntStream.of(types).mapToObj(type -> (byte) type).toList());
    }

    private static Errors acknowledgeError(ShareFetchResponseData.PartitionData answer) {
        return Errors.forCode(answer.acknowledgeErrorCode());
    }

    /** The ranges with their delivery counts: {@code 0-2/1}. */
    private static String acquired(ShareFetchResponseData.PartitionData answer) {
        return answer.acquiredRecords().stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + "/" + range.deliveryCount())
                .collect(Collectors.joining(" "));
    }

    /** A connection with one session. */
    private final class Member implements AutoCloseable {

        private final RawClient client;
        private final String id;
        private int epoch;

        Member(String id) throws IOException {
            this(id, "127.0.0.1");
        }

        Member(String id, String address) throws IOException {
            this.id = id;
            this.client = new RawClient(new Socket(
                    InetAddress.getLoopbackAddress(), node.listener().port(), InetAddress.ofLiteral(address), 0));
        }

        ShareFetchRequestData next() {
            return new ShareFetchRequestData().setGroupId(group).setMemberId(id).setShareSessionEpoch(epoch++);
        }

        ShareFetchResponseData.PartitionData fetch(int waitMs, AcknowledgementBatch... acknowledgements) {
            var request = next().setMaxWaitMs(waitMs)
                    .setMaxBytes(1 << 20)
                    .setMaxRecords(acknowledgements.length > 0 && waitMs == 0 ? 0 : 10)
                    .setBatchSize(10);
            var topic = new FetchTopic().setTopicId(topicId);
            topic.partitions().add(new FetchPartition().setAcknowledgementBatches(List.of(acknowledgements)));
            request.topics().add(topic);
            var response = send(request);
            assertEquals(Errors.NONE, response.error());
            return response.data().responses().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .findFirst()
                    .orElseGet(ShareFetchResponseData.PartitionData::new);
        }

        ShareFetchResponse send(ShareFetchRequestData request) {
            try {
                client.send(ApiKeys.SHARE_FETCH, VERSION, request, 1);
                return (ShareFetchResponse) RawClient.parse(client.receive(), ApiKeys.SHARE_FETCH, VERSION, 1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}
