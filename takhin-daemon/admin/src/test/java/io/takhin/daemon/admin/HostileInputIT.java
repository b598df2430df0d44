package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.daemon.admin.http.HttpLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients that send garbage, declare data that never arrives, send slowly or hold connections, next to a well-behaved
 * one. Runs for 15 s, or {@code -Dtakhin.hostile=SECONDS}; {@code -Dtakhin.seed=N} repeats a run.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
@Tag("soak")
class HostileInputIT {

    /** On Linux, all of 127.0.0.0/8 is local. Clients at one address must not block others. */
    private static final byte[] ATTACKER = {127, 0, 0, 2};

    private static final long PAUSE_NANOS = 100_000;

    private static final int ATTACKERS = 12;

    /** Together more than the server's limit of connections. */
    private static final int SOCKETS_EACH = 30;

    private static final Duration BOUND = Duration.ofSeconds(10);

    private final long seed = Long.getLong("takhin.seed", 1);
    private final long endNs = System.nanoTime()
            + Duration.ofSeconds(Long.getLong("takhin.hostile", 15)).toNanos();

    private final HttpLimits limits = new HttpLimits(
            256,
            256,
            Duration.ofSeconds(2),
            Duration.ofSeconds(2),
            Duration.ofSeconds(5),
            Duration.ofSeconds(2),
            Duration.ofMillis(500));

    @Test
    void servesOneClientInTimeWhateverOthersSend() throws Exception {
        // Given
        System.out.println("HostileInputIT: repeat with -Dtakhin.seed=" + seed);
        try (var admin = AdminSetup.with(limits)) {
            admin.topic("t", 3);
            var stop = new AtomicBoolean();
            var attackers = new ArrayList<Thread>();
            for (int n = 0; n < ATTACKERS; n++) {
                var random = new Random(seed + n);
                attackers.add(Thread.ofVirtual().start(() -> attack(admin.port(), random, stop)));
            }

            // When
            long requests = 0;
            var slowestNs = new AtomicLong();
            while (System.nanoTime() < endNs) {
                long startNs = System.nanoTime();
                var topics = admin.client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), BOUND);
                slowestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
                assertEquals(1, topics.topics().size());
                requests++;
            }

            // Then
            stop.set(true);
            for (var attacker : attackers) {
                assertTrue(attacker.join(Duration.ofSeconds(20)));
            }
            assertTrue(requests > 10, requests + " requests");
            assertTrue(slowestNs.get() < BOUND.toNanos(), slowestNs + " ns");
            admin.awaitNoMemoryInUse(Duration.ofSeconds(20));
        }
    }

    private static void attack(int port, Random random, AtomicBoolean stop) {
        var sockets = new ArrayList<Socket>();
        while (!stop.get()) {
            LockSupport.parkNanos(PAUSE_NANOS);
            try {
                var attacker = InetAddress.getByAddress(ATTACKER);
                if (sockets.size() == SOCKETS_EACH) {
                    sockets.remove(random.nextInt(sockets.size())).close();
                }
                var socket = new Socket(InetAddress.getLoopbackAddress(), port, attacker, 0);
                sockets.add(socket);
                socket.getOutputStream().write(hostile(random));
            } catch (IOException e) {
                // Rejected or closed by the server, as expected.
                sockets.removeIf(Socket::isClosed);
            }
        }
        for (var socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static byte[] hostile(Random random) {
        var head = "POST /v1/%s HTTP/1.1\r\nHost: localhost\r\n";
        var paths = List.of("topic.create", "topic.list", "health", "produce", "consume", "watch");
        var path = paths.get(random.nextInt(paths.size()));
        return switch (random.nextInt(8)) {
            case 0 -> garbage(random, random.nextInt(1, 5000));
            case 1 -> ascii(head.formatted(path).substring(0, random.nextInt(1, 30)));
            // Declares a gigabyte and sends little.
            case 2 -> ascii(head.formatted(path) + "Content-Length: 1000000000\r\n\r\n{\"name\":\"");
            case 3 -> ascii(head.formatted(path) + "Transfer-Encoding: chunked\r\n\r\n7fffffff\r\n" + "[".repeat(9000));
            case 4 -> json(head.formatted(path), "[".repeat(random.nextInt(1, 200_000)));
            case 5 ->
                json(head.formatted(path), "{\"name\":\"x\",\"configs\":{\"a\":\"" + "b".repeat(900_000) + "\"}}");
            case 6 -> frame(head.formatted("produce"), random);
            default -> new byte[0];
        };
    }

    /** Opens a produce stream and declares a frame of 60 MiB. */
    private static byte[] frame(String head, Random random) {
        var open = ascii("{\"topic\":\"t\"}");
        var start = ascii(head + "Transfer-Encoding: chunked\r\n\r\n10000000\r\n");
        var all = ByteBuffer.allocate(start.length + 5 + open.length + 5 + 12 + 100_000);
        all.put(start).put((byte) 1).putInt(open.length).put(open);
        all.put((byte) 2).putInt(60 << 20).putLong(1).putInt(0).put(garbage(random, 100_000));
        return all.array();
    }

    private static byte[] json(String head, String body) {
        return ascii(head + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    private static byte[] garbage(Random random, int size) {
        var bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
