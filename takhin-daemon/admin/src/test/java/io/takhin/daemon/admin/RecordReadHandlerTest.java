package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.admin.record.RecordRead.Item;
import io.takhin.common.admin.record.RecordRead.Position;
import io.takhin.common.admin.record.RecordRead.Reply;
import io.takhin.common.admin.record.RecordRead.Request;
import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.admin.http.HttpLimits;
import io.takhin.daemon.admin.stream.RecordReadHandler;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.net.ClientQuotas;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.storage.TestStore;
import io.takhin.daemon.storage.validate.DecompressedSize;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RecordReadHandlerTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final FakeBackend backend = new FakeBackend();
    private final ClientQuotas quotas = new ClientQuotas();
    private final BytePool memory = new BytePool("consume", 64 << 20);
    private final RecordReadHandler handler = new RecordReadHandler(
            new AdminOptions(
                    new InetSocketAddress(0),
                    Path.of("admin.sock"),
                    Set.of(),
                    HttpLimits.DEFAULT,
                    1,
                    new AdminMemory(memory, memory, memory, memory),
                    false,
                    "1",
                    false,
                    "plaintext",
                    Optional.empty(),
                    false),
            new AdminPorts(
                    backend,
                    backend::open,
                    backend,
                    FakeConsumerGroups::new,
                    () -> CompletableFuture.completedFuture(new TransactionList.Reply(List.of())),
                    () -> CompletableFuture.completedFuture(Outcome.reject(Rejection.Reason.NOT_READY, "no backups")),
                    _ -> CompletableFuture.completedFuture(Outcome.done(BackupFind.Reply.NONE)),
                    new FakeRules(),
                    DecompressedSize::exceeds,
                    () -> {
                        throw TakhinException.of(ErrorCode.NO_LEADER, "no mirrors");
                    },
                    Optional::empty),
            quotas);

    @AfterEach
    void releasesAllMemory() {
        assertEquals(0, memory.usedBytes());
        assertEquals(0, backend.subscriptions());
        quotas.close();
    }

    private void topic(int partitions) {
        backend.createTopic(new NewTopic("t", partitions, 1, Map.of()), new ChangeOptions(false, TIMEOUT))
                .join();
    }

    private void append(int partition, ByteBuffer batch) {
        var id = backend.metadata().topic("t").orElseThrow().partition(partition);
        backend.append(id, AppendRequest.fromCoordinator(batch)).join();
    }

    private static SimpleRecord record(@Nullable String key, String value, Header... headers) {
        return new SimpleRecord(
                1000,
                key == null ? null : key.getBytes(StandardCharsets.UTF_8),
                value.getBytes(StandardCharsets.UTF_8),
                headers);
    }

    private static ByteBuffer batch(CompressionType type, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(type).build(), records).buffer();
    }

    private static Request request(String from, int maxRecords, @Nullable String key, int waitMs) {
        return new Request("t", List.of(), OffsetSpec.parse(from), List.of(), maxRecords, key, waitMs, null, null);
    }

    private Reply read(Request request) {
        return handler.handle(request, Call.within(TIMEOUT));
    }

    private static List<String> texts(Reply reply) {
        return reply.records().stream()
                .map(item -> item.partition() + ":" + item.offset() + " "
                        + (item.value() == null ? null : item.value().text()))
                .toList();
    }

    @Test
    void returnsEveryRecordOnceOverSeveralRequests() {
        // Given
        topic(2);
        for (var type : CompressionType.values()) {
            append(0, batch(type, record(null, type.name), record(null, "b"), record(null, "c")));
        }
        append(1, batch(CompressionType.NONE, record(null, "other")));

        // When
        var all = new ArrayList<Item>();
        var request = request("start", 4, null, 0);
        var reply = read(request);
        all.addAll(reply.records());
        var first = texts(reply);
        while (reply.more()) {
            reply = read(request.at(reply.positions()));
            assertFalse(reply.records().isEmpty());
            all.addAll(reply.records());
        }

        // Then
        assertEquals(List.of("0:0 none", "0:1 b", "1:0 other", "0:2 c"), first);
        assertEquals(16, all.size());
        assertEquals(16, Set.copyOf(all).size());
        assertEquals(List.of(new Position(0, 15, 15), new Position(1, 1, 1)), reply.positions());
        assertEquals(List.of("0:13 b", "0:14 c", "1:0 other"), texts(read(request("-2", 0, null, 0))));
    }

    @Test
    void returnsTheKeysValuesAndHeadersOfRecords() {
        // Given
        topic(1);
        var header = new RecordHeader("h", new byte[] {1});
        var large = new RecordHeader("large", "x".repeat(30_000).getBytes(StandardCharsets.UTF_8));
        append(0, batch(CompressionType.NONE, record("k", "{}", header, large, large, large)));
        append(0, batch(CompressionType.NONE, new SimpleRecord(2000, (byte[]) null, null)));

        // When
        var records = read(request("start", 0, null, 0)).records();

        // Then
        assertEquals(
                "Item[partition=0, offset=0, timestampMs=1000,"
                        + " key=Content[form=TEXT, text=k, bytes=1, schema=null, cut=false],"
                        + " value=Content[form=JSON, text={}, bytes=2, schema=null, cut=false],"
                        + " headers=[Header[name=h, value=Content[form=HEX, text=01, bytes=1, schema=null, cut=false]],"
                        + " Header[name=large, value=Content[form=TEXT, text=" + "x".repeat(16 << 10)
                        + ", bytes=30000, schema=null, cut=true]]], headersOmitted=2]",
                records.getFirst().toString());
        assertEquals(new Item(0, 1, 2000, null, null, List.of(), 0), records.getLast());
    }

    @Test
    void searchesForAKeyAndLimitsWhatOneRequestSearches() {
        // Given
        topic(1);
        var zeros = new String(new char[20 << 20]);
        for (int i = 0; i < 4; i++) {
            append(0, batch(CompressionType.ZSTD, record("other", zeros)));
        }
        append(0, batch(CompressionType.ZSTD, record("key", "a"), record("keys", "b"), record(null, "key")));

        // When
        var request = request("start", 0, "key", 0);
        var first = read(request);
        var second = read(request.at(first.positions()));

        // Then
        assertEquals(List.of(), first.records());
        assertTrue(first.more());
        assertEquals(List.of("0:4 a"), texts(second));
        assertFalse(second.more());
    }

    @Test
    void searchesARangeAndKeepsItsEnd() {
        // Given
        topic(1);
        append(
                0,
                batch(
                        CompressionType.LZ4,
                        record(null, "a0"),
                        record(null, "a1"),
                        record(null, "b"),
                        record(null, "a3")));
        var filter = new RecordFilter(null, "a", null, null, List.of());
        var request = new Request("t", List.of(), OffsetSpec.parse("1"), List.of(), 1, null, 0, filter, OffsetSpec.END);

        // When
        var first = read(request);
        append(0, batch(CompressionType.NONE, record(null, "a4")));
        var second = read(request.at(first.positions()));

        // Then
        assertEquals(List.of("0:1 a1"), texts(first));
        assertEquals(List.of("0:3 a3"), texts(second));
        assertFalse(second.more());
    }

    private void limitReading(double bytesPerSecond) {
        var quota = new ClientQuota("", null, null, new TreeMap<>(Map.of("consumer_byte_rate", bytesPerSecond)));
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
                List.of(quota));
        var image = MetadataImage.EMPTY.with(List.of(new MetadataEvent.SecurityReplaced(security)));
        quotas.update(() -> image);
    }

    @Test
    void searchesInPartsThatTheQuotaAllows() {
        // Given: a second allows one of the batches
        topic(1);
        for (int i = 0; i < 4; i++) {
            append(0, batch(CompressionType.NONE, record("other", "x".repeat(100_000))));
        }
        append(0, batch(CompressionType.NONE, record("key", "a")));
        limitReading(100_000);

        // When
        var request = request("start", 0, "key", 0);
        var reply = read(request);
        var first = reply.positions();
        while (reply.more()) {
            reply = read(request.at(reply.positions()));
        }

        // Then
        assertEquals(List.of(new Position(0, 1, 5)), first);
        assertEquals(List.of("0:4 a"), texts(reply));
    }

    @Test
    void returnsThePositionsWhileTheQuotaIsUsedUp() {
        // Given
        topic(1);
        append(0, batch(CompressionType.NONE, record(null, "a")));
        limitReading(1000);
        var call = Call.within(Duration.ofSeconds(1));
        quotas.delayRead(call.caller(), 1_000_000_000);

        // When
        var reply = handler.handle(request("start", 0, null, 0), call);

        // Then
        assertEquals(new Reply(List.of(), List.of(new Position(0, 0, 1)), true, List.of()), reply);
    }

    @Test
    void skipsAndNamesUnreadableBatches() {
        // Given
        topic(1);
        var damaged = batch(CompressionType.GZIP, record(null, "damaged"), record(null, "too"));
        damaged.put(damaged.limit() - 1, (byte) ~damaged.get(damaged.limit() - 1));
        append(0, batch(CompressionType.NONE, record(null, "a")));
        append(0, damaged);
        append(0, batch(CompressionType.SNAPPY, record(null, new String(new char[33 << 20]))));
        append(0, batch(CompressionType.NONE, record(null, "b")));

        // When
        var reply = read(request("start", 0, null, 0));

        // Then
        assertEquals(List.of("0:0 a", "0:4 b"), texts(reply));
        assertEquals(
                List.of(1L, 3L),
                reply.unreadable().stream().map(each -> each.offset()).toList());
        assertTrue(reply.unreadable().getFirst().problem().contains("crc"), reply::toString);
        assertEquals(
                "it decompresses to more than 32 MiB",
                reply.unreadable().getLast().problem());
    }

    @Test
    void skipsBatchesWithFalseOffsetsOrMillionsOfHeaders() {
        // Given
        topic(1);
        var headers = new Header[20_000];
        Arrays.fill(headers, new RecordHeader("", new byte[0]));
        var far = batch(CompressionType.NONE, record(null, "first"), record(null, "far"));
        far.putInt(BatchFormat.LAST_OFFSET_DELTA, 0);
        TestStore.sign(far);
        append(0, batch(CompressionType.GZIP, new SimpleRecord(0, null, new byte[1], headers)));
        append(0, far);
        append(0, batch(CompressionType.NONE, record(null, "b")));

        // When
        var reply = read(request("start", 0, null, 0));

        // Then
        assertEquals(
                "it has a record with more than 10000 headers",
                reply.unreadable().getFirst().problem());
        assertTrue(reply.unreadable().getLast().problem().contains("outside the batch"), reply::toString);
        assertTrue(texts(reply).getLast().endsWith(" b"), reply::toString);
    }

    @Test
    void waitsForTheNextRecordWithTheKey() throws Exception {
        // Given
        topic(1);
        append(0, batch(CompressionType.NONE, record("k", "before")));

        // When
        var reply = CompletableFuture.supplyAsync(() -> {
            var request = request("end", 0, "k", 10_000);
            var next = read(request);
            while (next.records().isEmpty()) {
                next = read(request.at(next.positions()));
            }
            return next;
        });
        while (backend.subscriptions() == 0) {
            Thread.onSpinWait();
        }
        var refusal = assertThrows(TakhinException.class, () -> read(request("start", 0, null, 0)));
        append(0, batch(CompressionType.NONE, record("other", "x")));
        append(0, batch(CompressionType.NONE, record("k", "after")));

        // Then
        assertEquals(List.of("0:2 after"), texts(reply.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)));
        assertEquals(ErrorCode.OVERLOADED, refusal.error().code());
        assertEquals(List.of(), read(request("end", 0, null, 1)).records());
    }

    @Test
    void refusesRequestsBeyondTheLimits() {
        // Given
        topic(1);

        // Then
        for (var invalid : List.of(
                request("start", 1001, null, 0),
                request("start", -1, null, 0),
                request("start", 0, null, 10_001),
                request("start", 0, null, 0).at(List.of(new Position(1, 0, 0))))) {
            var refusal = assertThrows(TakhinException.class, () -> read(invalid));
            assertEquals(ErrorCode.USAGE, refusal.error().code());
        }
    }
}
