package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientQuotasTest {

    /** More than each limit allows within its window. */
    private static final int MUCH = 1_000_000;

    private final ClientQuotas quotas = new ClientQuotas();

    @AfterEach
    void stop() {
        quotas.close();
    }

    private static ClientQuota quota(@Nullable String user, @Nullable String client, String limit, double value) {
        return new ClientQuota(user, client, null, new TreeMap<>(Map.of(limit, value)));
    }

    private void set(ClientQuota... all) {
        var security = new SecurityState(
                SecurityState.NONE.authorization(),
                "",
                new TreeMap<>(),
                List.of(),
                List.of(),
                new TreeMap<>(),
                null,
                false,
                new TreeMap<>(),
                List.of(all));
        var image = MetadataImage.EMPTY.with(List.of(new MetadataEvent.SecurityReplaced(security)));
        quotas.update(() -> image);
    }

    private static RequestContext context(AbstractRequest request, String user, String client) {
        return new RequestContext(
                new RequestHeader(request.apiKey(), request.version(), client, 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                Optional.empty(),
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                new ListenerName("default"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    private int produce(String user, String client) {
        return produce(user, client, MUCH);
    }

    private int produce(String user, String client, int bytes) {
        var request = new ProduceRequest(new ProduceRequestData(), (short) 11);
        return quotas.end(context(request, user, client), request, bytes, null, 0);
    }

    /** A client of the admin port. */
    private static Caller admin(String user) {
        return new Caller("User:" + user, InetAddress.getLoopbackAddress(), false);
    }

    @Test
    void throttlesAgainAfterATimeWithoutQuotas() {
        // Given
        set(quota("shop", null, "producer_byte_rate", 1000));
        set();
        int without = produce("shop", "app");

        // When
        set(quota("shop", null, "producer_byte_rate", 1000));

        // Then
        assertEquals(0, without);
        assertTrue(produce("shop", "app") > 0);
    }

    @Test
    void countsBothPortsTogether() {
        // Given: ten seconds allow 1,000,000 bytes
        set(
                quota("shop", null, "producer_byte_rate", 100_000),
                quota("local:root", null, "producer_byte_rate", 100_000),
                quota("reader", null, "consumer_byte_rate", 1000));

        // When
        int kafka = produce("shop", "a", 600_000);
        int together = quotas.delayAppend(admin("shop"), 600_000);
        int admin = quotas.delayAppend(admin("local:root"), 600_000);

        // Then
        assertEquals(0, kafka);
        assertTrue(together > 0);
        assertTrue(produce("shop", "a", 1) > 0);
        assertEquals(0, admin);
        assertTrue(quotas.delayRead(admin("reader"), MUCH) > 0);
        assertEquals(0, quotas.delayRead(admin("shop"), MUCH));
    }

    @Test
    void appliesEachQuotaAfterAnyNumberOfOtherClientIds() {
        // Given named quotas, and a client that has exceeded the default one
        set(
                quota(null, "", "producer_byte_rate", 10_000),
                quota(null, "important", "producer_byte_rate", 1e9),
                quota(null, "limited", "producer_byte_rate", 1000));
        assertTrue(produce("u", "idle") > 0);

        // When
        for (int n = 0; n < 3 * RecentSensors.CLIENTS_MAX; n++) {
            assertEquals(0, produce("u", "job-" + n, 100));
        }

        // Then
        assertEquals(0, produce("u", "important"));
        assertTrue(produce("u", "limited", 50_000) > 0);
        assertTrue(produce("u", "new") > 0);
        assertEquals(0, produce("u", "idle", 1));
    }

    @Test
    void delaysNoRecordsWithoutAQuota() {
        // Then
        assertEquals(0, quotas.delayAppend(admin("shop"), MUCH));
        assertEquals(0, quotas.delayRead(admin("shop"), MUCH));
        assertEquals(0, quotas.throttledMs());
    }

    @Test
    void throttlesTheClientsOfTheMostSpecificQuota() {
        // When
        set(quota("", null, "producer_byte_rate", 1e9), quota("shop", null, "producer_byte_rate", 1000));
        // Then
        assertTrue(produce("shop", "a") > 0);
        assertEquals(0, produce("ops", "a"));

        // When
        set(quota("", null, "producer_byte_rate", 1000));
        // Then
        assertTrue(produce("ops", "a") > 0);

        // When
        set();
        // Then
        assertEquals(0, produce("ops", "a"));
        assertEquals(0, produce("shop", "a"));
    }

    @Test
    void limitsProcessingTimeForAtMostASecondAtATime() {
        // Given
        set(quota(null, "busy", "request_percentage", 1));
        var request = new ProduceRequest(new ProduceRequestData(), (short) 11);

        // When
        int throttledMs = quotas.end(context(request, "u", "busy"), request, 0, null, 60_000_000_000L);

        // Then
        assertEquals(1000, throttledMs);
        assertEquals(0, quotas.end(context(request, "u", "idle"), request, 0, null, 60_000_000_000L));
    }

    @Test
    void limitsFetchesToWhatTheClientMayReadInTheWindow() {
        // Given
        set(quota("slow", null, "consumer_byte_rate", 100));
        var fetch = new FetchRequest(new FetchRequestData().setMaxBytes(MUCH), (short) 17);

        // When
        quotas.begin(context(fetch, "fast", ""), fetch);
        // Then
        assertEquals(MUCH, fetch.maxBytes());

        // When
        quotas.begin(context(fetch, "slow", ""), fetch);
        // Then
        assertEquals(1000, fetch.maxBytes());
        assertEquals(1000, quotas.readBytesMax(admin("slow")));
        assertEquals(Integer.MAX_VALUE, quotas.readBytesMax(admin("fast")));
    }

    @Test
    void refusesChangesOfTopicsOnceTheQuotaIsUsedUp() {
        // Given
        set(quota("shop", null, "controller_mutation_rate", 0.1));
        var topics = new CreatableTopicCollection();
        topics.add(new CreatableTopic().setName("t").setNumPartitions(100));
        var request = new CreateTopicsRequest.Builder(new CreateTopicsRequestData().setTopics(topics)).build((short) 7);

        // When
        int first = quotas.begin(context(request, "shop", ""), request);

        // Then
        assertEquals(0, first);
        var refused = assertThrows(
                ThrottlingQuotaExceededException.class, () -> quotas.begin(context(request, "shop", ""), request));
        assertTrue(refused.throttleTimeMs() > 0);
        assertEquals(0, quotas.begin(context(request, "ops", ""), request));
        var atAdminPort = assertThrows(TakhinException.class, () -> quotas.requireTopicChange(admin("shop"), 1));
        assertEquals(ErrorCode.OVERLOADED, atAdminPort.error().code());
        quotas.requireTopicChange(admin("ops"), 1);
    }

    @Test
    void limitsNewConnectionsFromAnAddress() {
        // Given
        set(new ClientQuota(null, null, "", new TreeMap<>(Map.of("connection_creation_rate", 1.0))));

        // When
        int accepted = 0;
        while (quotas.connected(InetAddress.getLoopbackAddress()) == 0) {
            accepted++;
        }

        // Then
        assertTrue(accepted >= 10 && accepted < 20, accepted + " connections");
    }
}
