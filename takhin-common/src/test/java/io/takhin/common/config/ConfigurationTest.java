package io.takhin.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks each section: its defaults, a file with all keys, and reading back the printed configuration. */
class ConfigurationTest {

    @TempDir
    Path directory;

    /** A section: its defaults, a file that sets all keys, and the resulting record. */
    record Case(String name, Record defaults, String yaml, Record set) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Case> sections() {
        return List.of(
                new Case(
                        "node",
                        new NodeConfig(1, Path.of("/var/lib/takhin"), "", ""),
                        "{id: 7, dataDir: /data, clusterId: abc, rack: b}",
                        new NodeConfig(7, Path.of("/data"), "abc", "b")),
                new Case(
                        "kafka",
                        new KafkaConfig(
                                new HostPort("127.0.0.1", 9092),
                                "",
                                KafkaConfig.Protocol.PLAINTEXT,
                                "",
                                "",
                                KafkaConfig.ClientAuth.NONE,
                                "",
                                List.of("SCRAM-SHA-256", "SCRAM-SHA-512"),
                                Map.of(),
                                10_000,
                                5000,
                                Duration.ofMinutes(10),
                                Duration.ofMinutes(1),
                                new DataSize(100 << 20),
                                new DataSize(4 << 20),
                                new DataSize(96 << 20),
                                new DataSize(55 << 20),
                                1000,
                                10_000),
                        "{listen: '0.0.0.0:0', advertised: 'k:9092', protocol: sasl-ssl, tlsCertificateFile: c.pem,"
                                + " tlsKeyFile: k.pem, tlsClientAuth: required, tlsClientCaFile: ca.pem,"
                                + " saslMechanisms: [PLAIN, SCRAM-SHA-512],"
                                + " listeners: {external: {listen: '[::]:9094', advertised: 'e:9094', protocol: ssl,"
                                + " tlsCertificateFile: e.pem, saslMechanisms: [PLAIN]}},"
                                + " maxConnections: 3, maxConnectionsPerAddress: 2,"
                                + " idleTimeout: 2s, receiveTimeout: 3s, maxRequestBytes: 5MiB,"
                                + " maxOtherRequestBytes: 1MiB, requestMemory: 6MiB,"
                                + " maxFetchBytes: 8KiB, maxFetchSessions: 9,"
                                + " maxCreatePartitions: 11}",
                        new KafkaConfig(
                                new HostPort("0.0.0.0", 0),
                                "k:9092",
                                KafkaConfig.Protocol.SASL_SSL,
                                "c.pem",
                                "k.pem",
                                KafkaConfig.ClientAuth.REQUIRED,
                                "ca.pem",
                                List.of("PLAIN", "SCRAM-SHA-512"),
                                Map.of(
                                        "external",
                                        new ListenerConfig(
                                                new HostPort("::", 9094),
                                                "e:9094",
                                                KafkaConfig.Protocol.SSL,
                                                "e.pem",
                                                "",
                                                KafkaConfig.ClientAuth.NONE,
                                                "",
                                                List.of("PLAIN"))),
                                3,
                                2,
                                Duration.ofSeconds(2),
                                Duration.ofSeconds(3),
                                new DataSize(5 << 20),
                                new DataSize(1 << 20),
                                new DataSize(6 << 20),
                                new DataSize(8 << 10),
                                9,
                                11)),
                new Case(
                        "groups",
                        new ConsumerGroupsConfig(
                                100_000,
                                Duration.ofSeconds(6),
                                Duration.ofMinutes(30),
                                Duration.ofSeconds(3),
                                Duration.ofSeconds(45),
                                Duration.ofSeconds(5),
                                Duration.ofSeconds(1),
                                Duration.ofDays(7),
                                new DataSize(4 << 10),
                                50,
                                Duration.ofSeconds(30),
                                5,
                                2000,
                                50,
                                "dlq.",
                                false),
                        "{maxSize: 2, minSessionTimeout: 1s, maxSessionTimeout: 2s, initialRebalanceDelay: 3ms,"
                                + " sessionTimeout: 4s, heartbeatInterval: 500ms, assignmentInterval: 6ms,"
                                + " offsetsRetention: 7h, maxOffsetMetadataBytes: 8B, offsetsPartitions: 9,"
                                + " shareLockDuration: 10s, shareDeliveryLimit: 3, shareMaxLocks: 110,"
                                + " shareStatePartitions: 12, deadLetterPrefix: dead-, deadLetterAutoCreate: true}",
                        new ConsumerGroupsConfig(
                                2,
                                Duration.ofSeconds(1),
                                Duration.ofSeconds(2),
                                Duration.ofMillis(3),
                                Duration.ofSeconds(4),
                                Duration.ofMillis(500),
                                Duration.ofMillis(6),
                                Duration.ofHours(7),
                                new DataSize(8),
                                9,
                                Duration.ofSeconds(10),
                                3,
                                110,
                                12,
                                "dead-",
                                true)),
                new Case(
                        "transactions",
                        new TransactionsConfig(Duration.ofDays(7), 50),
                        "{idExpiration: 2h, partitions: 4}",
                        new TransactionsConfig(Duration.ofHours(2), 4)),
                new Case(
                        "admin",
                        new AdminConfig(new HostPort("127.0.0.1", 7070), List.of(), "", "", "", 256, 200),
                        "{listen: '[::1]:7071', hosts: [a, b], socket: /s, tlsCertificateFile: c, tlsKeyFile: k,"
                                + " maxConnections: 9, maxConnectionsPerAddress: 8}",
                        new AdminConfig(new HostPort("::1", 7071), List.of("a", "b"), "/s", "c", "k", 9, 8)),
                new Case(
                        "probes",
                        new ProbesConfig("", false, true),
                        "{listen: '127.0.0.1:7080'}",
                        new ProbesConfig("127.0.0.1:7080", false, true)),
                new Case(
                        "raft",
                        new RaftConfig(
                                false,
                                new HostPort("127.0.0.1", 7000),
                                "",
                                List.of(),
                                false,
                                0,
                                "",
                                Duration.ofMinutes(15),
                                DataSize.parse("100MiB"),
                                Duration.ofMillis(600)),
                        "{enabled: true, listen: 'r:1', advertised: 'a:1', initialVoters: ['1@a:7000', '2@b:7000'],"
                                + " dataGroups: 6}",
                        new RaftConfig(
                                true,
                                new HostPort("r", 1),
                                "a:1",
                                List.of("1@a:7000", "2@b:7000"),
                                false,
                                6,
                                "",
                                Duration.ofMinutes(15),
                                DataSize.parse("100MiB"),
                                Duration.ofMillis(600))),
                new Case(
                        "security",
                        new SecurityConfig("", "", false, "", "", "", Duration.ofDays(90)),
                        "{clusterKeyFile: k, joinFile: j, insecure: true, tlsCertificateFile: c, tlsKeyFile: f,"
                                + " tlsCaFile: a, certificateValidity: 1d}",
                        new SecurityConfig("k", "j", true, "c", "f", "a", Duration.ofDays(1))),
                new Case(
                        "topics",
                        new TopicsConfig(1, 3, false, Map.of()),
                        "{partitions: 3, replicationFactor: 2, autoCreate: true, configs: {retention.ms: 1000}}",
                        new TopicsConfig(3, 2, true, Map.of("retention.ms", "1000"))),
                new Case(
                        "storage",
                        new StorageConfig(
                                StorageConfig.Flush.ALWAYS,
                                Duration.ofSeconds(1),
                                new DataSize(256 << 20),
                                Duration.ofMinutes(1),
                                Duration.ofSeconds(15),
                                new DataSize(16 << 20),
                                new DataSize(10 << 20),
                                Duration.ofDays(1),
                                Duration.ofMinutes(15)),
                        "{flush: interval, flushInterval: 20ms, freeSpaceReserve: 1GiB,"
                                + " retentionCheckInterval: 2h, cleanerInterval: 3m, cleanerBuffer: 2MiB,"
                                + " scrubRate: 1MiB, producerIdExpiry: 7d, maxTransactionTimeout: 1m}",
                        new StorageConfig(
                                StorageConfig.Flush.INTERVAL,
                                Duration.ofMillis(20),
                                new DataSize(1 << 30),
                                Duration.ofHours(2),
                                Duration.ofMinutes(3),
                                new DataSize(2 << 20),
                                new DataSize(1 << 20),
                                Duration.ofDays(7),
                                Duration.ofMinutes(1))),
                new Case(
                        "limits",
                        new LimitsConfig(64, new DataSize(65 << 20)),
                        "{consumeStreams: 12, decompressedBatchBytes: 4MiB}",
                        new LimitsConfig(12, new DataSize(4 << 20))),
                new Case(
                        "logging",
                        new LoggingConfig(LoggingConfig.Format.AUTO, LoggingConfig.Level.INFO),
                        "{format: json, level: debug}",
                        new LoggingConfig(LoggingConfig.Format.JSON, LoggingConfig.Level.DEBUG)));
    }

    private Configuration load(String yaml) throws IOException {
        return load(yaml, false, Map.of(), Map.of()).configuration();
    }

    private LoadedConfiguration load(
            String yaml, boolean dev, Map<String, String> flags, Map<String, String> environment) throws IOException {
        var file = directory.resolve("takhin.yaml");
        Files.writeString(file, yaml);
        return ConfigLoader.load(new ConfigSources(file, dev, flags, environment));
    }

    private String problems(String yaml, Map<String, String> flags, Map<String, String> environment) {
        var refused = assertThrows(TakhinException.class, () -> load(yaml, false, flags, environment));
        assertEquals(ErrorCode.USAGE, refused.error().code());
        return refused.error().message().replace(directory + "/", "");
    }

    private static Record section(Configuration configuration, String name) {
        try {
            return (Record) Configuration.class.getMethod(name).invoke(configuration);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @ParameterizedTest
    @MethodSource("sections")
    void hasDefaults(Case section) throws IOException {
        assertEquals(section.defaults(), section(load(""), section.name()));
    }

    @ParameterizedTest
    @MethodSource("sections")
    void takesEveryKey(Case section) throws IOException {
        // When
        var set = load(section.name() + ": " + section.yaml());

        // Then
        assertEquals(section.set(), section(set, section.name()));
        for (var other : sections()) {
            if (!other.name().equals(section.name())) {
                assertEquals(other.defaults(), section(set, other.name()));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("sections")
    void readsBackWhatItWrites(Case section) throws IOException {
        // Given
        var set = load(section.name() + ": " + section.yaml());

        // When
        var text = ConfigText.of(set);

        // Then
        assertEquals(set, load(text));
    }

    @Test
    void reportsAllProblemsAtOnceWithKeyValueAndPlace() {
        // Given
        var yaml = """
            node:
              id: one
              dataDirr: /x
            storage:
              flush: sometimes
              flushInterval: 5
              cleanerBuffer: 1B
            topic: {}
            logging: loud
            topics:
              configs: [a]
              partitions: 0
            """;

        // When
        var problems = problems(
                yaml, Map.of("--admin", "nowhere"), Map.of("TAKHIN_NODE_IDD", "3", "TAKHIN_RAFT_ENABLED", "yes"));

        // Then
        for (var expected : List.of(
                " problems in the configuration: ",
                "node.id: \"one\" is not an integer (takhin.yaml:2)",
                "node.dataDirr: unknown key, did you mean node.dataDir? (takhin.yaml:3)",
                "storage.flush: \"sometimes\" must be one of always, interval (takhin.yaml:5)",
                "storage.flushInterval: \"5\" is not a valid duration",
                "storage.cleanerBuffer: \"1B\" must be at least 1MiB",
                "topic: unknown key, did you mean topics? (takhin.yaml:8)",
                "logging: is a section, not a value",
                "topics.configs: expected a mapping (takhin.yaml:11)",
                "topics.partitions: \"0\" must be at least 1",
                "admin.listen: \"nowhere\" is not a valid address",
                "TAKHIN_NODE_IDD: unknown key, did you mean TAKHIN_NODE_ID?",
                "raft.enabled: \"yes\" must be true or false (TAKHIN_RAFT_ENABLED)")) {
            assertTrue(problems.contains(expected), () -> expected + " in: " + problems);
        }
    }

    @Test
    void putsFlagsAboveEnvironmentAboveFileAboveDefaultsAndKeepsTheOrigins() throws IOException {
        // Given
        var yaml = "node: {id: 2, dataDir: /file}\nlogging: {level: warn}\n";

        // When
        var loaded = load(
                yaml,
                true,
                Map.of("--id", "4"),
                Map.of("TAKHIN_NODE_ID", "3", "TAKHIN_LOGGING_LEVEL", "error", "X", "y"));

        // Then
        assertEquals(4, loaded.configuration().node().id());
        assertEquals("--id", origin(loaded, "node.id"));
        assertEquals(directory.resolve("takhin.yaml") + ":1", origin(loaded, "node.dataDir"));
        assertEquals("TAKHIN_LOGGING_LEVEL", origin(loaded, "logging.level"));
        assertEquals("--dev", origin(loaded, "topics.autoCreate"));
        assertEquals("default", origin(loaded, "kafka.listen"));
    }

    @Test
    void takesANodeThatListensForOthersAsOneOfACluster() throws IOException {
        // When
        var loaded = load("raft: {enabled: false}", false, Map.of("--raft", "127.0.0.1:7004"), Map.of());

        // Then
        assertTrue(loaded.configuration().raft().enabled());
        assertEquals("--raft", origin(loaded, "raft.enabled"));
    }

    private static String origin(LoadedConfiguration loaded, String path) {
        return loaded.values().stream()
                .filter(value -> value.key().path().equals(path))
                .findFirst()
                .orElseThrow()
                .origin()
                .toString();
    }

    @Test
    void readsNamedRecordsAsKeysWithDefaultsAndVariables() throws IOException {
        // Given
        var file = directory.resolve("named.yaml");
        Files.writeString(file, "kafka: {listeners: {out-side: {listen: '0.0.0.0:9094'}}}");

        // When
        var loaded = ConfigLoader.load(new ConfigSources(
                file, false, Map.of(), Map.of("TAKHIN_KAFKA_LISTENERS_OUT_SIDE_ADVERTISED", "log1.example.com:9094")));

        // Then
        var listeners = loaded.configuration().kafka().allListeners();
        assertEquals(List.of("default", "out-side"), List.copyOf(listeners.keySet()));
        var outside = Objects.requireNonNull(listeners.get("out-side"));
        assertEquals("log1.example.com:9094", outside.advertised());
        assertEquals(KafkaConfig.Protocol.PLAINTEXT, outside.protocol());
        var origins = loaded.values().stream()
                .filter(value -> value.key().path().startsWith("kafka.listeners."))
                .map(value -> value.origin().kind())
                .toList();
        assertEquals(8, origins.size());
        assertEquals(List.of(Origin.Kind.FILE, Origin.Kind.ENVIRONMENT, Origin.Kind.DEFAULT), origins.subList(0, 3));
    }

    @Test
    void takesEveryKeyFromAVariable() {
        // Given
        var expected = new TreeMap<String, String>();
        var environment = new HashMap<String, String>();
        for (var top : ConfigKey.all()) {
            for (var key : top.hasMembers() ? top.members("in-side") : List.of(top)) {
                expected.put(key.path(), key.variable());
                environment.put(key.variable(), key.isMap() ? "a=b" : key.defaultValue(false));
            }
        }

        // When
        var loaded = ConfigLoader.load(new ConfigSources(null, false, Map.of(), environment));

        // Then
        assertEquals(
                expected,
                loaded.values().stream()
                        .filter(value -> !value.key().hasMembers())
                        .collect(Collectors.toMap(
                                value -> value.key().path(),
                                value -> value.origin().location())));
    }

    @Test
    void addsThePairsOfAVariableToAMap() throws IOException {
        // When
        var loaded = load(
                "topics: {configs: {retention.ms: 1, segment.ms: 2}}",
                false,
                Map.of(),
                Map.of("TAKHIN_TOPICS_CONFIGS", "cleanup.policy=compact,delete, retention.ms=1000"));

        // Then
        assertEquals(
                Map.of("cleanup.policy", "compact,delete", "retention.ms", "1000", "segment.ms", "2"),
                loaded.configuration().topics().configs());
        var message = problems(
                "",
                Map.of(),
                Map.of("TAKHIN_TOPICS_CONFIGS", "compact", "TAKHIN_KAFKA_LISTENERS", "PLAINTEXT://:9092"));
        assertTrue(message.contains("expected NAME=VALUE,NAME=VALUE"), message);
        assertTrue(message.contains("such as TAKHIN_KAFKA_LISTENERS_NAME_LISTEN"), message);
    }

    @Test
    void namesWhatIsWrongInNamedRecords() {
        // When
        var refused = assertThrows(
                TakhinException.class,
                () -> load("kafka: {listeners: {a: {lisen: 'x:1'}, B: {listen: 'x:1'}, c: 'x:1', d: {listen: x}}}"));

        // Then
        var message = refused.error().message();
        for (var expected : List.of(
                "kafka.listeners.a.lisen: unknown key, did you mean kafka.listeners.a.listen?",
                "kafka.listeners: \"B\" must be lower-case letters, digits and -",
                "kafka.listeners.c: expected a mapping",
                "kafka.listeners.d.listen: \"x\" is not a valid address")) {
            assertTrue(message.contains(expected), () -> expected + " in: " + message);
        }
    }

    @Test
    void refusesAFileOfUsersWhereverItIsNamedAndSaysWhatReplacesIt() {
        // When
        var problems = List.of(
                problems("kafka: {saslUsersFile: u}", Map.of(), Map.of()),
                problems("kafka: {listeners: {outside: {saslUsersFile: u}}}", Map.of(), Map.of()),
                problems("", Map.of(), Map.of("TAKHIN_KAFKA_SASL_USERS_FILE", "u")),
                problems("", Map.of(), Map.of("TAKHIN_KAFKA_LISTENERS_FAR_AWAY_SASL_USERS_FILE", "u")));

        // Then
        for (var problem : problems) {
            assertTrue(
                    problem.contains("this key was removed: create the file's users with takhin user create, and then"
                            + " delete the key"),
                    problem);
        }
    }

    @Test
    void saysThatAPropertiesFileOfKafkaIsNotRead() {
        for (var text : List.of(
                "node.id=1\nlog.dirs=/data\n",
                "# The role\nprocess.roles=broker\n\n# Sockets\nlisteners=PLAINTEXT://:9092\n")) {
            // When
            var refused = assertThrows(TakhinException.class, () -> load(text));

            // Then
            var message = refused.error().message();
            assertTrue(message.contains("must be YAML (key: value): Kafka's properties format is not read"), message);
        }
    }

    @Test
    void keepsDevelopmentDataInTheUsersStateDirectory() {
        // When
        var home = ConfigLoader.load(new ConfigSources(null, true, Map.of(), Map.of("HOME", "/home/a")));
        var state = ConfigLoader.load(
                new ConfigSources(null, true, Map.of(), Map.of("HOME", "/home/a", "XDG_STATE_HOME", "/state")));

        // Then
        assertEquals(
                Path.of("/home/a/.local/state/takhin/dev"),
                home.configuration().node().dataDir());
        assertEquals(Path.of("/state/takhin/dev"), state.configuration().node().dataDir());
        assertTrue(home.configuration().topics().autoCreate());
        assertEquals(StorageConfig.Flush.ALWAYS, home.configuration().storage().flush());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "relative"})
    void needsAHomeDirectoryOnlyForADataDirectoryInIt(String home) {
        // Given
        var sources = new ConfigSources(null, true, Map.of(), Map.of("HOME", home, "XDG_STATE_HOME", home));
        var named = new ConfigSources(null, true, Map.of("--data-dir", "/data"), Map.of("HOME", home));

        // When
        var failure = assertThrows(TakhinException.class, () -> ConfigLoader.load(sources));
        var loaded = ConfigLoader.load(named);

        // Then
        assertEquals(ErrorCode.USAGE, failure.error().code());
        assertTrue(
                failure.error()
                        .message()
                        .contains("set HOME to an absolute path, or name the directory with --data-dir"),
                failure.error().message());
        assertEquals(Path.of("/data"), loaded.configuration().node().dataDir());
    }

    @Test
    void refusesFilesThatAreNoConfiguration() {
        for (var yaml : List.of("- a", "a: [", "node: {id: 1, id: 2}", "node:\n\tid: 1", "plain", "--- {}\n--- {}")) {
            assertTrue(problems(yaml, Map.of(), Map.of()).startsWith("takhin.yaml:"), yaml);
        }
        var missing = assertThrows(
                TakhinException.class,
                () -> ConfigLoader.load(new ConfigSources(directory.resolve("none.yaml"), false, Map.of(), Map.of())));
        assertTrue(missing.error().message().contains("no such file"));
    }
}
