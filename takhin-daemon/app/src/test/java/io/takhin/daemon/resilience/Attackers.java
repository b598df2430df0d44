package io.takhin.daemon.resilience;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.client.ServerTrust;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.SilentProduce;
import io.takhin.daemon.kafka.net.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Clients that try to delay others, in a process of their own: without a login, and as users with few permissions. Each
 * attack opens a session, repeats a request in it until the node closes it, and starts again. At the end, the process
 * prints how often each was done.
 */
final class Attackers {

    static final String PASSWORD = "correct horse";

    /** May do nothing. */
    static final String NOTHING = "nothing";

    /** May write to all topics. */
    static final String WRITER = "writer";

    /** May write to and read from {@link #BULK}, with quotas, and describe its consumer group. */
    static final String GREEDY = "greedy";

    static final String BULK = "bulk";

    private static final String VICTIMS_TOPIC = HostileUsersIT.TOPIC;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int NAMES = 100_000;
    private static final long PAUSE_NS = 200_000_000;

    /** How long an attack without any request in time, as on a busy machine, is still tried. */
    private static final long LATE_NS = Duration.ofMinutes(3).toNanos();

    private final long endNs;
    private final long seed;
    private final String ca;
    private final ServerTrust trust;
    private final SSLContext tls;
    private final List<List<Integer>> ports;

    /** An attack, with the number of threads that do it, the pause after each request, and what happened. */
    private record Attack(
            String name, int threads, long pauseMs, Session session, AtomicLong count, Queue<Exception> failures) {

        private Attack(String name, int threads, long pauseMs, Session session) {
            this(name, threads, pauseMs, session, new AtomicLong(), new ConcurrentLinkedQueue<>());
        }

        @Override
        public String toString() {
            return name + ": " + count + " requests, " + failures.size() + " ended connections"
                    + (failures.isEmpty() ? "" : ", such as " + failures.peek());
        }
    }

    /** Sends requests to one node as long as {@code next} is true. */
    private interface Session {
        void run(Turns turns) throws Exception;
    }

    /** One thread of an attack. */
    private final class Turns {

        private final Random random;
        private final Attack attack;

        private Turns(Random random, Attack attack) {
            this.random = random;
            this.attack = attack;
        }

        /** Called after a request; returns whether to send another one. */
        boolean next() {
            attack.count.incrementAndGet();
            LockSupport.parkNanos(attack.pauseMs * 1_000_000);
            return continues();
        }

        private void run() {
            while (continues() || (attack.count.get() == 0 && System.nanoTime() - endNs < LATE_NS)) {
                try {
                    attack.session.run(this);
                } catch (Exception e) {
                    attack.failures.add(e);
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }

        /** Any loopback address: Linux has many. */
        InetAddress address() throws IOException {
            return InetAddress.getByAddress(
                    new byte[] {127, 1, (byte) random.nextInt(256), (byte) (1 + random.nextInt(250))});
        }

        int kafka() {
            return port(0);
        }

        int admin() {
            return port(1);
        }

        int raft() {
            return port(2);
        }

        private int port(int kind) {
            return ports.get(kind).get(random.nextInt(3));
        }
    }

    private Attackers(long seconds, long seed, String ca, List<List<Integer>> ports) {
        this.seed = seed;
        this.ca = ca;
        this.trust = ServerTrust.of(ca);
        this.ports = ports;
        this.tls = context(ca);
        this.endNs = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    }

    /** The arguments are the time in s, the seed, the file of the CA, and the Kafka, admin and Raft ports. */
    public static void main(String[] args) throws Exception {
        var ports = IntStream.range(3, 6)
                .mapToObj(i -> List.of(args[i].split(",")).stream()
                        .map(Integer::valueOf)
                        .toList())
                .toList();
        new Attackers(Long.parseLong(args[0]), Long.parseLong(args[1]), Files.readString(Path.of(args[2])), ports)
                .run();
        Runtime.getRuntime().halt(0);
    }

    /** What a Kafka client needs to log in. */
    static Map<String, Object> login(String user, String ca) {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                ca,
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + PASSWORD + "\";");
    }

    private static SSLContext context(String ca) {
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef()
                    .withClientSslSupport()
                    .parse(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", ca)));
            return factory.sslContext();
        }
    }

    private boolean continues() {
        return System.nanoTime() - endNs < 0;
    }

    private void run() throws Exception {
        var threads = new ArrayList<Thread>();
        var attacks = attacks();
        for (var attack : attacks) {
            for (int i = 0; i < attack.threads; i++) {
                var turns = new Turns(new Random(seed + threads.size()), attack);
                threads.add(Thread.ofVirtual().start(turns::run));
            }
        }
        long lateNs = endNs + LATE_NS + TIMEOUT.toNanos();
        for (var thread : threads) {
            thread.join(Duration.ofNanos(Math.max(1, lateNs - System.nanoTime())));
        }
        attacks.forEach(System.out::println);
    }

    private List<Attack> attacks() {
        var hello = HexFormat.of().parseHex("16030101000100");
        var topicRecord = new SimpleRecord(new byte[10], new byte[10]);
        var plain = MemoryRecords.withRecords(Compression.NONE, topicRecord);
        var transaction = MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, topicRecord);
        return List.of(
                new Attack("half-open connections", 600, 3000, turns -> {
                    var all = List.of(turns.kafka(), turns.admin(), turns.raft());
                    hold(turns, all.get(turns.random.nextInt(3)), turns.random.nextBoolean() ? hello : new byte[0]);
                }),
                new Attack("malformed frames", 3, 500, turns -> {
                    var bytes = new byte[turns.random.nextInt(100_000)];
                    turns.random.nextBytes(bytes);
                    var all = List.of(turns.kafka(), turns.admin(), turns.raft());
                    send(turns, new Socket(InetAddress.getLoopbackAddress(), all.get(turns.random.nextInt(3))), bytes);
                    send(turns, secured(turns, turns.random.nextBoolean() ? turns.kafka() : turns.admin()), bytes);
                }),
                new Attack("oversized frames", 2, 500, turns -> {
                    var frame = ByteBuffer.allocate(100_000).putInt(Integer.MAX_VALUE - turns.random.nextInt(9));
                    send(turns, secured(turns, turns.kafka()), frame.array());
                }),
                new Attack("long passwords at the admin port", 9, 2000, turns -> {
                    try (var admin = admin(turns)) {
                        do {
                            refused(() -> admin.call(
                                    SecurityMethods.LOGIN,
                                    new UserLogin.Request("shop", "x".repeat(1_000_000)),
                                    TIMEOUT));
                        } while (turns.next());
                    }
                }),
                new Attack("wrong passwords at the admin port", 6, 100, turns -> {
                    try (var admin = admin(turns)) {
                        do {
                            var user = "user" + turns.random.nextInt(1000);
                            refused(() -> admin.call(
                                    SecurityMethods.LOGIN, new UserLogin.Request(user, "x".repeat(1000)), TIMEOUT));
                        } while (turns.next());
                    }
                }),
                new Attack("wrong passwords at the Kafka port", 12, 500, turns -> {
                    do {
                        var password = "x".repeat(turns.random.nextBoolean() ? 16_000 : 1000);
                        try (var kafka = new RawClient(secured(turns, turns.kafka()))) {
                            login(kafka, "shop", password);
                        } catch (IOException e) {
                            // Refused.
                        }
                    } while (turns.next());
                }),
                new Attack("logins of one user", 4, 0, turns -> {
                    try (var admin = admin(turns)) {
                        do {
                            admin.call(SecurityMethods.LOGIN, new UserLogin.Request(NOTHING, PASSWORD), TIMEOUT);
                        } while (turns.next());
                    }
                }),
                new Attack("internal records at the Kafka port", 2, 10, turns -> {
                    kafka(turns, WRITER, ApiKeys.PRODUCE, 3, () -> produce("__consumer_offsets", plain));
                }),
                new Attack("forged transactions at the Kafka port", 2, 10, turns -> {
                    kafka(turns, WRITER, ApiKeys.PRODUCE, 3, () -> produce(VICTIMS_TOPIC, transaction));
                }),
                new Attack("forged records at the admin port", 2, 10, turns -> {
                    try (var admin = admin(turns, WRITER)) {
                        do {
                            var topic = turns.random.nextBoolean() ? "__consumer_offsets" : VICTIMS_TOPIC;
                            try (var stream =
                                    admin.produce(new ProduceOpen(topic, true, null), new SilentProduce(), TIMEOUT)) {
                                for (int i = 0; i < 50; i++) {
                                    stream.send(i, 0, transaction.buffer().duplicate());
                                }
                                stream.finish(TIMEOUT);
                            }
                        } while (turns.next());
                    }
                }),
                new Attack("records without permission", 3, 1, turns -> {
                    kafka(turns, NOTHING, ApiKeys.PRODUCE, 3, () -> produce(VICTIMS_TOPIC, plain));
                }),
                new Attack("metadata of many topics", 6, 200, turns -> {
                    kafka(turns, NOTHING, ApiKeys.METADATA, 4, Attackers::manyNames);
                }),
                new Attack("lag of a consumer group", 3, 1, turns -> {
                    try (var admin = admin(turns, GREEDY)) {
                        do {
                            admin.call(
                                    AdminMethods.GROUP_LAG,
                                    new ConsumerGroupLag.Request(GREEDY, List.of(BULK)),
                                    TIMEOUT);
                        } while (turns.next());
                    }
                }),
                new Attack("a consumer with a quota", 3, 0, turns -> {
                    kafka(turns, GREEDY, ApiKeys.FETCH, 4, Attackers::fetch);
                }),
                new Attack("a producer with a quota", 2, 0, this::produceAll));
    }

    private void hold(Turns turns, int port, byte[] first) throws IOException {
        try (var socket = new Socket()) {
            socket.bind(new InetSocketAddress("127.0.0." + (2 + turns.random.nextInt(3)), 0));
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            socket.getOutputStream().write(first);
            socket.setSoTimeout(10_000);
            while (continues()) {
                try {
                    if (socket.getInputStream().read() < 0) {
                        break;
                    }
                } catch (SocketTimeoutException e) {
                    // Still open.
                }
            }
        }
        turns.next();
    }

    private static void send(Turns turns, Socket socket, byte[] bytes) throws IOException {
        try (socket) {
            socket.getOutputStream().write(bytes);
            socket.setSoTimeout(100);
            socket.getInputStream().read(new byte[100]);
        } finally {
            turns.next();
        }
    }

    private Socket secured(Turns turns, int port) throws IOException {
        return tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port, turns.address(), 0);
    }

    private void kafka(Turns turns, String user, ApiKeys api, int version, Supplier<ApiMessage> request)
            throws IOException {
        try (var kafka = new RawClient(secured(turns, turns.kafka()))) {
            login(kafka, user, PASSWORD);
            do {
                kafka.send(api, (short) version, request.get(), 3);
                kafka.receive();
            } while (turns.next());
        }
    }

    private static void login(RawClient kafka, String user, String password) throws IOException {
        short version = 1;
        kafka.send(ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        kafka.receive();
        var bytes = ("\0" + user + "\0" + password).getBytes(UTF_8);
        kafka.send(ApiKeys.SASL_AUTHENTICATE, version, new SaslAuthenticateRequestData().setAuthBytes(bytes), 2);
        var answer = (SaslAuthenticateResponse) RawClient.parse(kafka.receive(), ApiKeys.SASL_AUTHENTICATE, version, 2);
        if (answer.data().errorCode() != 0) {
            throw new IOException(answer.data().errorMessage());
        }
    }

    private HttpAdminClient admin(Turns turns) {
        return new HttpAdminClient(address(turns), new Login(null, trust));
    }

    private HttpAdminClient admin(Turns turns, String user) {
        try (var anonymous = admin(turns)) {
            var login = anonymous.call(SecurityMethods.LOGIN, new UserLogin.Request(user, PASSWORD), TIMEOUT);
            return new HttpAdminClient(address(turns), new Login(login.token(), trust));
        }
    }

    private static List<Endpoint> address(Turns turns) {
        return List.of(new Endpoint("127.0.0.1", turns.admin()));
    }

    private static void refused(Runnable call) {
        try {
            call.run();
        } catch (TakhinException e) {
            return;
        }
        throw new IllegalStateException("a request was not refused");
    }

    private static ApiMessage produce(String topic, MemoryRecords records) {
        var partition = new PartitionProduceData().setIndex(0).setRecords(records);
        var topics = new TopicProduceDataCollection();
        topics.add(new TopicProduceData().setName(topic).setPartitionData(List.of(partition)));
        return new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000).setTopicData(topics);
    }

    private static ApiMessage manyNames() {
        return new MetadataRequestData()
                .setTopics(IntStream.range(0, NAMES)
                        .mapToObj(i -> new MetadataRequestTopic().setName("t" + i))
                        .toList());
    }

    private static ApiMessage fetch() {
        var partition = new FetchPartition().setPartition(0).setFetchOffset(0).setPartitionMaxBytes(Integer.MAX_VALUE);
        return new FetchRequestData()
                .setMaxWaitMs(100)
                .setMaxBytes(Integer.MAX_VALUE)
                .setTopics(List.of(new FetchTopic().setTopic(BULK).setPartitions(List.of(partition))));
    }

    private void produceAll(Turns turns) {
        var config = new HashMap<>(login(GREEDY, ca));
        config.put("bootstrap.servers", "127.0.0.1:" + turns.kafka());
        config.put("buffer.memory", 4L << 20);
        config.put("batch.size", 900_000);
        config.put("max.block.ms", 10_000);
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            do {
                var _ = producer.send(new ProducerRecord<>(BULK, new byte[100_000]));
            } while (turns.next());
            producer.close(Duration.ZERO);
        }
    }
}
