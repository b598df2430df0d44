package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.Pattern;
import io.takhin.common.security.Acl.Permission;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.SetAuthorization;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Records;
import io.takhin.testing.Clone;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every advertised version of every API is answered, for existing and for missing resources. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
public class EveryVersionIT {

    /** APIs that everybody may call: clients need them to find the nodes, or they omit unauthorized resources. */
    private static final Set<ApiKeys> OPEN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.DESCRIBE_CLUSTER, ApiKeys.LIST_GROUPS, ApiKeys.LIST_TRANSACTIONS);

    /** APIs whose responses have a top-level error in addition to those of individual resources. */
    private static final Set<ApiKeys> WITH_ERROR_OF_THE_WHOLE = Set.of(
            ApiKeys.METADATA,
            ApiKeys.FETCH,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ELECT_LEADERS);

    /** Some APIs that check the permission for each of several resources in the request. */
    private static final Set<ApiKeys> PER_ITEM =
            Set.of(ApiKeys.LIST_OFFSETS, ApiKeys.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_TRANSACTIONS);

    private static final Set<Errors> REFUSALS = Set.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    private static final String KNOWN = "known";
    private static final String MISSING = "missing";

    @Parameter
    KafkaTestNode.Kind kind;

    @TempDir
    private Path data;

    private Uuid known = Uuid.ZERO_UUID;

    @Test
    void answersEveryAdvertisedVersion() throws Exception {
        try (var node = KafkaTestNode.start(data, kind);
                var client = new RawClient(node.listener().port())) {
            // Given
            known = create(node);
            var requests = requests();
            for (var advertised : node.registry().versions()) {
                var key = ApiKeys.forId(advertised.apiKey());
                var request = requests.get(key);
                assertNotNull(request, "this test has no request for " + key);
                for (short version = key.oldestVersion(); version <= advertised.maxVersion(); version++) {
                    // When
                    client.send(key, version, request.apply(version), version);
                    // Then
                    var response = RawClient.parse(client.receive(), key, version, version);
                    assertSensible(key, version, response);
                }
            }
        }
    }

    @Test
    void documentsExactlyTheApisThatItDoesNotServe() throws Exception {
        // Given: the listener answers the requests of a login itself
        var page = Files.readString(Clone.file("docs/reference/divergence.md"));
        var section =
                page.substring(page.indexOf("## APIs that are not served")).split("\n## ", 2)[0];
        var listed = section.lines()
                .filter(line -> line.matches("\\| `.+ \\| .{10,} \\|"))
                .flatMap(line ->
                        Stream.of(line.split("\\|", 3)[1].replace("`", "").split(",")))
                .map(String::strip)
                .sorted()
                .toList();
        var login = Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

        // When
        try (var node = KafkaTestNode.start(data, kind)) {
            var served = node.registry().versions();
            var missing = Stream.of(ApiKeys.values())
                    .filter(key -> key.hasValidVersion() && served.find(key.id) == null && !login.contains(key))
                    .map(key -> key.name)
                    .sorted()
                    .toList();

            // Then
            assertEquals(missing, listed);
        }
    }

    @Test
    void advertisesOnlyStableVersionsAndRejectsTopicIdsInOldMetadataRequests() throws Exception {
        try (var node = KafkaTestNode.start(data, kind);
                var client = new RawClient(node.listener().port())) {
            // Given
            known = create(node);
            var byId = new MetadataRequestData()
                    .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic()
                            .setName("")
                            .setTopicId(known)));
            for (short version = 10; version <= 12; version++) {
                // When
                client.send(ApiKeys.METADATA, version, byId, version);

                // Then
                var response = RawClient.parse(client.receive(), ApiKeys.METADATA, version, version);
                assertEquals(
                        Set.of(version < 12 ? Errors.INVALID_REQUEST : Errors.NONE),
                        response.errorCounts().keySet(),
                        "version " + version);
            }
            for (var advertised : node.registry().versions()) {
                var key = ApiKeys.forId(advertised.apiKey());
                assertTrue(advertised.maxVersion() <= key.latestVersion(false), key.name);
            }
        }
    }

    @Test
    void rejectsAUserWithoutAclsInEveryVersionOfEveryApi() throws Exception {
        try (var node = KafkaTestNode.start(data, kind);
                var client = new RawClient(node.listener().port())) {
            // Given
            known = create(node);
            var requests = requests();
            var enforced = node.backend()
                    .changeSecurity(new SetAuthorization(Authorization.ENFORCE), ChangeOptions.DEFAULT)
                    .get();
            assertInstanceOf(Outcome.Done.class, enforced);
            var problems = new ArrayList<String>();
            for (var advertised : node.registry().versions()) {
                var key = ApiKeys.forId(advertised.apiKey());
                for (short version = key.oldestVersion(); version <= advertised.maxVersion(); version++) {
                    // When
                    client.send(key, version, requests.get(key).apply(version), version);
                    // Then
                    var response = RawClient.parse(client.receive(), key, version, version);
                    if (!OPEN.contains(key)) {
                        problem(key, version, response).ifPresent(problems::add);
                    }
                }
            }
            assertEquals(List.of(), problems);
        }
    }

    @Test
    void answersTheAllowedPartOfEachRequest() throws Exception {
        try (var node = KafkaTestNode.start(data, kind);
                var client = new RawClient(node.listener().port())) {
            // Given a user who may access some of the resources in each request
            known = create(node);
            var requests = requests();
            var acls = List.of(
                    allowed(ResourceType.TOPIC, KNOWN),
                    allowed(ResourceType.GROUP, "g"),
                    allowed(ResourceType.GROUP, "offsets"),
                    allowed(ResourceType.TRANSACTIONAL_ID, "x"));
            for (var change : List.of(new AlterAcls(acls, List.of()), new SetAuthorization(Authorization.ENFORCE))) {
                assertInstanceOf(
                        Outcome.Done.class,
                        node.backend()
                                .changeSecurity(change, ChangeOptions.DEFAULT)
                                .get());
            }
            var problems = new ArrayList<String>();
            for (var advertised : node.registry().versions()) {
                var key = ApiKeys.forId(advertised.apiKey());
                for (short version = key.oldestVersion(); version <= advertised.maxVersion(); version++) {
                    // When
                    client.send(key, version, requests.get(key).apply(version), version);
                    // Then
                    var errors = RawClient.parse(client.receive(), key, version, version)
                            .errorCounts()
                            .keySet();
                    boolean partial = !Collections.disjoint(errors, REFUSALS) && !REFUSALS.containsAll(errors);
                    if (errors.contains(Errors.UNKNOWN_SERVER_ERROR) || (PER_ITEM.contains(key) && !partial)) {
                        problems.add(key + " " + version + ": " + errors);
                    }
                }
            }
            assertEquals(List.of(), problems);
        }
    }

    private static Acl allowed(ResourceType type, String name) {
        return new Acl("User:*", Permission.ALLOW, Operation.ALL, type, Pattern.LITERAL, name, Acl.ANY);
    }

    /** Returns what a response contains besides authorization errors. */
    private static Optional<String> problem(ApiKeys key, short version, AbstractResponse response) {
        if (response instanceof DescribeLogDirsResponse directories && version < 3) {
            // The response has no field for an error.
            return directories.data().results().isEmpty() ? Optional.empty() : Optional.of(key + " " + version);
        }
        var errors = new HashMap<>(response.errorCounts());
        boolean refuses = errors.keySet().removeAll(REFUSALS);
        // For resources without a name, the handler returns an error instead of the permission check.
        errors.keySet().removeAll(Set.of(Errors.UNKNOWN_TOPIC_ID, Errors.OPERATION_NOT_ATTEMPTED));
        if (WITH_ERROR_OF_THE_WHOLE.contains(key) && errors.getOrDefault(Errors.NONE, 0) == 1) {
            errors.remove(Errors.NONE);
        }
        return refuses && errors.isEmpty()
                ? Optional.empty()
                : Optional.of(key + " " + version + ": " + response.errorCounts());
    }

    /** Checks that there was no internal error, and that missing resources were reported. */
    private static void assertSensible(ApiKeys key, short version, AbstractResponse response) {
        var errors = response.errorCounts();
        assertEquals(0, errors.getOrDefault(Errors.UNKNOWN_SERVER_ERROR, 0), key + " " + version + ": " + errors);
        assertTrue(errors.size() > 0, key + " " + version + " reports no error");
    }

    private static Uuid create(KafkaTestNode node) throws Exception {
        var config = new Properties();
        config.put("bootstrap.servers", node.bootstrap());
        try (var admin = Admin.create(config)) {
            return admin.createTopics(List.of(new NewTopic(KNOWN, 2, (short) 1)))
                    .topicId(KNOWN)
                    .get();
        }
    }

    /** A request of each API by version, for a topic "known" with this id and a missing one. */
    public static Map<ApiKeys, Function<Short, ApiMessage>> requests(Uuid known) {
        var test = new EveryVersionIT();
        test.known = known;
        return test.requests();
    }

    private Map<ApiKeys, Function<Short, ApiMessage>> requests() {
        var all = new EnumMap<ApiKeys, Function<Short, ApiMessage>>(ApiKeys.class);
        all.put(
                ApiKeys.API_VERSIONS,
                _ -> new ApiVersionsRequestData().setClientSoftwareName("raw").setClientSoftwareVersion("1"));
        all.put(
                ApiKeys.METADATA,
                _ -> new MetadataRequestData()
                        .setTopics(List.of(
                                new MetadataRequestData.MetadataRequestTopic().setName(KNOWN),
                                new MetadataRequestData.MetadataRequestTopic().setName("a/b"))));
        all.put(ApiKeys.DESCRIBE_CLUSTER, _ -> new DescribeClusterRequestData());
        all.put(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                _ -> new DescribeTopicPartitionsRequestData()
                        .setTopics(List.of(
                                new DescribeTopicPartitionsRequestData.TopicRequest().setName(KNOWN),
                                new DescribeTopicPartitionsRequestData.TopicRequest().setName(MISSING))));
        all.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, _ -> {
            var directory = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath("/elsewhere");
            directory
                    .topics()
                    .add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                            .setName(KNOWN)
                            .setPartitions(List.of(0)));
            var request = new AlterReplicaLogDirsRequestData();
            request.dirs().add(directory);
            return request;
        });
        all.put(ApiKeys.DESCRIBE_LOG_DIRS, _ -> new DescribeLogDirsRequestData().setTopics(null));
        all.put(
                ApiKeys.DESCRIBE_QUORUM,
                _ -> new DescribeQuorumRequestData()
                        .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                .setTopicName("__cluster_metadata")
                                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())))));
        all.put(ApiKeys.ADD_RAFT_VOTER, _ -> addRaftVoter());
        all.put(ApiKeys.REMOVE_RAFT_VOTER, _ -> new RemoveRaftVoterRequestData().setVoterId(7));
        all.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, _ -> new DescribeClientQuotasRequestData());
        all.put(
                ApiKeys.ALTER_CLIENT_QUOTAS,
                _ -> new AlterClientQuotasRequestData()
                        .setValidateOnly(true)
                        .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                        .setEntityType("client-id")
                                        .setEntityName("any")))
                                .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(1000))))));
        all.put(ApiKeys.LIST_CONFIG_RESOURCES, _ -> new ListConfigResourcesRequestData());
        all.put(ApiKeys.ELECT_LEADERS, _ -> electLeaders());
        all.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, _ -> new ListPartitionReassignmentsRequestData());
        all.put(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                _ -> new AlterPartitionReassignmentsRequestData()
                        .setTopics(Stream.of(KNOWN, MISSING)
                                .map(name -> new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                        .setName(name)
                                        .setPartitions(List.of(
                                                new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                                        // No such node, so that nothing moves.
                                                        .setReplicas(List.of(99)))))
                                .toList()));
        all.put(ApiKeys.PRODUCE, this::produce);
        all.put(ApiKeys.FETCH, this::fetch);
        all.put(
                ApiKeys.INIT_PRODUCER_ID,
                _ -> new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1000));
        all.put(
                ApiKeys.DESCRIBE_PRODUCERS,
                _ -> new DescribeProducersRequestData()
                        .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                List.of(new DescribeProducersRequestData.TopicRequest()
                                        .setName(KNOWN)
                                        .setPartitionIndexes(List.of(0, 9))))));
        all.put(ApiKeys.LIST_OFFSETS, _ -> listOffsets());
        all.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, _ -> leaderEpochs());
        all.put(
                ApiKeys.CREATE_TOPICS,
                version -> new CreateTopicsRequestData()
                        .setTopics(new CreateTopicsRequestData.CreatableTopicCollection(
                                List.of(creatable(KNOWN, 1), creatable("made-" + version, 1), creatable("none", 0))
                                        .iterator())));
        all.put(ApiKeys.DELETE_TOPICS, EveryVersionIT::deleteTopics);
        all.put(
                ApiKeys.CREATE_PARTITIONS,
                _ -> new CreatePartitionsRequestData()
                        .setTopics(new CreatePartitionsRequestData.CreatePartitionsTopicCollection(
                                List.of(new CreatePartitionsRequestData.CreatePartitionsTopic()
                                                .setName(KNOWN)
                                                .setCount(2)
                                                .setAssignments(null))
                                        .iterator())));
        all.put(
                ApiKeys.DELETE_RECORDS,
                _ -> new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(KNOWN)
                                .setPartitions(List.of(
                                        new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(0),
                                        new DeleteRecordsRequestData.DeleteRecordsPartition()
                                                .setPartitionIndex(1)
                                                .setOffset(99))))));
        all.put(
                ApiKeys.DESCRIBE_CONFIGS,
                _ -> new DescribeConfigsRequestData()
                        .setIncludeSynonyms(true)
                        .setResources(List.of(
                                resource(2, KNOWN),
                                resource(2, MISSING),
                                resource(4, "1"),
                                resource(4, "7"),
                                resource(32, "g"),
                                resource(16, "x"))));
        all.put(
                ApiKeys.ALTER_CONFIGS,
                _ -> new AlterConfigsRequestData()
                        .setValidateOnly(true)
                        .setResources(new AlterConfigsRequestData.AlterConfigsResourceCollection(
                                List.of(new AlterConfigsRequestData.AlterConfigsResource()
                                                .setResourceType((byte) 2)
                                                .setResourceName(KNOWN))
                                        .iterator())));
        all.put(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                _ -> new IncrementalAlterConfigsRequestData()
                        .setResources(new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection(
                                List.of(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                                .setResourceType((byte) 2)
                                                .setResourceName(MISSING))
                                        .iterator())));
        all.putAll(SecurityRequests.all());
        all.putAll(CoordinatorRequests.all(KNOWN, () -> known, MISSING));
        return all;
    }

    private ApiMessage produce(short version) {
        boolean ids = version >= 13;
        var topics = new TopicProduceDataCollection();
        topics.add(produced(ids ? "" : KNOWN, ids ? known : Uuid.ZERO_UUID));
        topics.add(produced(ids ? "" : MISSING, ids ? new Uuid(7, 7) : Uuid.ZERO_UUID));
        return new ProduceRequestData().setAcks((short) -1).setTimeoutMs(5000).setTopicData(topics);
    }

    private static ApiMessage addRaftVoter() {
        var listeners = new AddRaftVoterRequestData.ListenerCollection();
        listeners.add(new AddRaftVoterRequestData.Listener()
                .setName("RAFT")
                .setHost("127.0.0.1")
                .setPort(7000));
        return new AddRaftVoterRequestData().setVoterId(7).setTimeoutMs(1000).setListeners(listeners);
    }

    private static TopicProduceData produced(String name, Uuid id) {
        return new TopicProduceData()
                .setName(name)
                .setTopicId(id)
                .setPartitionData(List.of(
                        new PartitionProduceData()
                                .setIndex(0)
                                .setRecords(MemoryRecords.readableRecords(Records.batch("a", "b"))),
                        new PartitionProduceData()
                                .setIndex(5)
                                .setRecords(MemoryRecords.readableRecords(Records.batch("c")))));
    }

    private ApiMessage fetch(short version) {
        boolean ids = version >= 13;
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxBytes(1000)
                .setMaxWaitMs(100)
                .setSessionEpoch(version >= 7 ? 0 : -1)
                .setTopics(List.of(
                        fetched(ids ? "" : KNOWN, ids ? known : Uuid.ZERO_UUID),
                        fetched(ids ? "" : MISSING, ids ? new Uuid(7, 7) : Uuid.ZERO_UUID)));
    }

    private static FetchRequestData.FetchTopic fetched(String name, Uuid id) {
        return new FetchRequestData.FetchTopic()
                .setTopic(name)
                .setTopicId(id)
                .setPartitions(List.of(
                        new FetchRequestData.FetchPartition().setPartition(0).setPartitionMaxBytes(1000),
                        new FetchRequestData.FetchPartition()
                                .setPartition(1)
                                .setFetchOffset(1_000_000)
                                .setPartitionMaxBytes(1)));
    }

    private static ApiMessage listOffsets() {
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(
                        new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(KNOWN)
                                .setPartitions(List.of(
                                        new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1),
                                        new ListOffsetsRequestData.ListOffsetsPartition()
                                                .setPartitionIndex(1)
                                                .setTimestamp(-6),
                                        new ListOffsetsRequestData.ListOffsetsPartition()
                                                .setPartitionIndex(8)
                                                .setTimestamp(0))),
                        new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(MISSING)
                                .setPartitions(
                                        List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)))));
    }

    private static ApiMessage leaderEpochs() {
        var topics = new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                .setTopic(KNOWN)
                .setPartitions(List.of(
                        new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition().setLeaderEpoch(0),
                        new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition().setPartition(8))));
        return new OffsetForLeaderEpochRequestData().setTopics(topics);
    }

    private static ApiMessage electLeaders() {
        var topics = new ElectLeadersRequestData.TopicPartitionsCollection();
        topics.add(new ElectLeadersRequestData.TopicPartitions().setTopic(KNOWN).setPartitions(List.of(0, 9)));
        return new ElectLeadersRequestData().setTopicPartitions(topics);
    }

    private static ApiMessage deleteTopics(short version) {
        return version >= 6
                ? new DeleteTopicsRequestData()
                        .setTopics(List.of(
                                new DeleteTopicsRequestData.DeleteTopicState().setName(MISSING),
                                new DeleteTopicsRequestData.DeleteTopicState()
                                        .setName(null)
                                        .setTopicId(new Uuid(7, 7))))
                : new DeleteTopicsRequestData().setTopicNames(List.of(MISSING));
    }

    private static CreateTopicsRequestData.CreatableTopic creatable(String name, int partitions) {
        return new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 1);
    }

    private static DescribeConfigsRequestData.DescribeConfigsResource resource(int type, String name) {
        return new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType((byte) type)
                .setResourceName(name)
                .setConfigurationKeys(null);
    }
}
