package io.takhin.daemon.kafka.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.CapturedLog;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.security.AuditLog;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ChangedResourcesTest {

    private static final Pattern CHANGES =
            Pattern.compile("(INCREMENTAL_)?(ALTER|CREATE|DELETE|ADD_RAFT|REMOVE|ELECT)_.*");

    private static final Caller CALLER = new Caller("User:ops", InetAddress.getLoopbackAddress(), false);

    @RegisterExtension
    final CapturedLog log = new CapturedLog("takhin.audit");

    @Test
    void includeEveryApiThatChangesSome() {
        // When
        var missing = Stream.of(
                        ClusterGuards.all(), TopicGuards.all(), ConsumerGroupGuards.all(), TransactionGuards.all())
                .flatMap(guards -> guards.keySet().stream())
                .filter(key -> CHANGES.matcher(key.name()).matches())
                .filter(key -> !ChangedResources.APIS.containsKey(key))
                .toList();

        // Then
        assertEquals(List.<ApiKeys>of(), missing);
    }

    @Test
    void nameTheClientsOfAQuota() {
        // Given
        var entries = new HashMap<String, String>();
        entries.put(ClientQuotaEntity.USER, "shop");
        entries.put(ClientQuotaEntity.CLIENT_ID, null);
        var entity = new ClientQuotaEntity(entries);
        var alteration =
                new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1.0)));
        var request = new AlterClientQuotasRequest.Builder(List.of(alteration), false).build();
        var response = AlterClientQuotasResponse.fromQuotaEntities(Map.of(entity, ApiError.NONE), 0);

        // When
        ChangedResources.log(new AuditLog(), CALLER, request, response, Set.of());

        // Then
        assertEquals(List.of("client-id *, user shop"), resources());
    }

    private List<Object> resources() {
        return log.events().stream()
                .flatMap(event -> event.getKeyValuePairs().stream())
                .filter(pair -> pair.key.equals("resource"))
                .map(pair -> pair.value)
                .toList();
    }

    @Test
    void includeOffsetsThatNoMemberOfTheConsumerGroupCommits() {
        // Given
        var audit = new AuditLog();

        // When
        commit(audit, "reports", -1, Errors.NONE);
        commit(audit, "reports", -1, Errors.NONE);
        commit(audit, "payroll", -1, Errors.UNKNOWN_MEMBER_ID);
        commit(audit, "shop", 7, Errors.NONE);

        // Then: repetitions are counted
        assertEquals(List.<Object>of("reports"), resources());
    }

    private static void commit(AuditLog audit, String group, int generation, Errors error) {
        var data = new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("orders")
                        .setPartitions(
                                List.of(new OffsetCommitRequestPartition(), new OffsetCommitRequestPartition()))));
        var request = OffsetCommitRequest.Builder.forTopicNames(data).build((short) 9);
        var response = new OffsetCommitResponse(OffsetCommitRequest.getErrorResponse(data, error));
        ChangedResources.log(audit, CALLER, request, response, Set.of());
    }
}
