package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.sun.management.ThreadMXBean;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.protocol.BoundedReadable;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Parses requests of every API and version with modified, removed or inserted bytes. Each must be parsed or rejected
 * with one type of exception, and never create more objects than its length and the limits allow.
 * {@code -Dtakhin.fuzz=N} sets the number of requests, {@code -Dtakhin.seed=S} the seed.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
class RequestParserFuzzTest {

    private static final int CASES_DEFAULT = 20_000;
    private static final int FIELDS_MAX = 2_000;

    /**
     * Maximum memory of a request besides its own bytes: the objects for the maximum number of fields, and an
     * exception.
     */
    private static final long BYTES_MAX = FIELDS_MAX * 200L + (256 << 10);

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** A handler that is never called. */
    private record Served(ApiKeys key) implements ApiHandler<AbstractRequest> {
        @Override
        public CompletableFuture<Reply> handle(RequestContext context, AbstractRequest request) {
            throw new UnsupportedOperationException("only parsed");
        }
    }

    private static RequestParser parser() {
        var usual = ListenerLimits.DEFAULT;
        var limits = new ListenerLimits(
                usual.processors(),
                usual.maxRequestBytes(),
                usual.smallRequestBytesMax(),
                FIELDS_MAX,
                usual.requestMemoryBytes(),
                usual.maxInFlight(),
                usual.idleMax(),
                usual.receiveMax(),
                usual.maxConnections(),
                usual.connectionsPerIpMax());
        List<ApiHandler<?>> handlers = new ArrayList<>();
        for (var key : ApiKeys.clientApis()) {
            if (key != ApiKeys.API_VERSIONS) {
                handlers.add(new Served(key));
            }
        }
        return new RequestParser(
                limits, SecurityProtocol.PLAINTEXT, new ListenerName("TEST"), new ApiRegistry(handlers));
    }

    /** Requests of every API and version with default values. */
    private static List<byte[]> seeds() {
        var seeds = new ArrayList<byte[]>();
        for (var key : ApiKeys.clientApis()) {
            for (short version = key.oldestVersion(); version <= key.latestVersion(); version++) {
                var header = new RequestHeader(key, version, "fuzz", 7);
                ApiMessage body = key.messageType.newRequest();
                try {
                    var frame = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
                    var bytes = new byte[frame.remaining()];
                    frame.get(bytes);
                    seeds.add(bytes);
                } catch (RuntimeException e) {
                    // In some versions the defaults can't be serialized. A header followed by any data is sufficient.
                    seeds.add(ByteBuffer.allocate(64)
                            .putShort(key.id)
                            .putShort(version)
                            .array());
                }
            }
        }
        return seeds;
    }

    private static byte[] changed(Random random, byte[] seed) {
        int cut = random.nextInt(4) == 0 ? random.nextInt(seed.length + 1) : seed.length;
        int more = random.nextInt(3) == 0 ? random.nextInt(300) : 0;
        var bytes = new byte[cut + more];
        random.nextBytes(bytes);
        System.arraycopy(seed, 0, bytes, 0, cut);
        // Mostly after the first four bytes, which contain the API and version.
        int from = Math.min(bytes.length, random.nextInt(50) == 0 ? 0 : 4);
        var lengths = new int[] {0, -1, 1, 127, 1 << 20, Integer.MAX_VALUE, Integer.MIN_VALUE, bytes.length};
        for (int i = random.nextInt(6); i > 0 && bytes.length > from; i--) {
            int at = from + random.nextInt(bytes.length - from);
            if (random.nextBoolean() && at + 4 <= bytes.length) {
                ByteBuffer.wrap(bytes).putInt(at, lengths[random.nextInt(lengths.length)]);
            } else {
                bytes[at] = (byte) random.nextInt(256);
            }
        }
        return bytes;
    }

    /** Whether the request was parsed. Fails for any exception except a rejection. */
    private static boolean parsed(RequestParser parser, byte[] bytes, String name) {
        try {
            var frame = ByteBuffer.wrap(bytes);
            var header = RequestParser.header(frame);
            return parser.request(
                                    header,
                                    frame,
                                    new BoundedReadable(frame, parser.limits().maxRequestFields()))
                            .apiKey()
                    == header.apiKey();
        } catch (InvalidRequestException e) {
            return false;
        } catch (RuntimeException | Error e) {
            return fail(name + ": " + HexFormat.of().formatHex(bytes), e);
        }
    }

    @Test
    void parsesOrRejectsEveryRequestWithinItsMemoryLimit() {
        // Given
        long seed = Long.getLong("takhin.seed", 20_261_122);
        int cases = Integer.getInteger("takhin.fuzz", CASES_DEFAULT);
        var random = new Random(seed);
        var parser = parser();
        var seeds = seeds();
        seeds.forEach(each -> parsed(parser, each, "a request of defaults"));
        int parsed = 0;

        // When
        for (int i = 0; i < cases; i++) {
            var bytes = changed(random, seeds.get(random.nextInt(seeds.size())));
            var name = "seed " + seed + ", case " + i;
            long before = THREADS.getCurrentThreadAllocatedBytes();
            if (parsed(parser, bytes, name)) {
                parsed++;
            }
            long made = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (made > BYTES_MAX + 50L * bytes.length) {
                fail(name + " made " + made + " bytes: " + HexFormat.of().formatHex(bytes));
            }
        }

        // Then
        assertTrue(parsed > cases / 100, "only " + parsed + " of " + cases + " made sense");
    }
}
