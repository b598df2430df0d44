package io.takhin.daemon.app.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.file.Checksums;
import io.takhin.common.json.RecordJson;
import io.takhin.common.security.ConfigRequester;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metadata in backups of format 3, in the cases that the archive of a37c4adc4 does not have. */
class EarlierMetadataTest {

    private static final String MANIFEST =
            "shop.00000001-0000000a.plain/manifests/00000001-0000000a-0000000001-0000000001-1700000000000";

    @TempDir
    private Path directory;

    @Test
    void keepsTheDefaultOfEveryTopicConfig() throws IOException {
        // Given
        var defaults = new HashMap<String, String>();
        new KafkaTopicConfigRules(Map.of())
                .effective(Map.of())
                .forEach(config -> defaults.put(config.name(), config.value()));

        // When
        var metadata = read(defaults, List.of(), 3, Map.of());

        // Then: only a config that can't have a default is set on the topic
        var found = new HashMap<>(DirectoryRestore.topicDefaults(metadata));
        var ofTopic = metadata.topics().getFirst().configs();
        found.putAll(ofTopic);
        assertEquals(defaults, found);
        assertEquals(
                List.of(),
                new KafkaTopicConfigRules(Map.of())
                        .brokerNames().values().stream()
                                .filter(ofTopic::containsKey)
                                .toList());
    }

    @Test
    void prefersADefaultThatWasSetAtRunTimeInAnotherUnit() throws IOException {
        // When
        var metadata = read(
                Map.of("retention.ms", "1000"), List.of(new NodeConfig("", "log.retention.hours", "2")), 3, Map.of());

        // Then
        assertEquals(Map.of("retention.ms", "7200000"), DirectoryRestore.topicDefaults(metadata));
    }

    @ParameterizedTest
    @CsvSource({"1,2,2", "1,3,2", "3,1,1", "5,3,3", "5,5,3"})
    void lowersMinInSyncReplicasOnlyAboveTheMajority(int replicas, String saved, String restored) throws IOException {
        // When
        var metadata = read(
                Map.of(),
                List.of(new NodeConfig("", "min.insync.replicas", "3")),
                replicas,
                Map.of("min.insync.replicas", saved));

        // Then
        assertEquals(
                Map.of("min.insync.replicas", restored),
                metadata.topics().getFirst().configs());
        assertEquals(Map.of("min.insync.replicas", "2"), DirectoryRestore.topicDefaults(metadata));
    }

    @Test
    void keepsTheProviderGroupsOfARequester() throws IOException {
        // Given
        var value = "{\"principal\":\"User:oidc:a\",\"address\":\"::1\",\"groups\":[\"dev\"]}";

        // When
        var metadata = read(Map.of(), List.of(new NodeConfig("group:a:b", "takhin.requester.x", value)), 3, Map.of());

        // Then
        assertEquals(
                List.of(new ConfigRequester("a:b", "x", "User:oidc:a", "::1", List.of("dev"))), metadata.requesters());
        assertEquals(List.of(), metadata.configs());
    }

    @Test
    void doesNotDropAnUnreadableRequester() {
        // Given
        var configs = List.of(new NodeConfig("group:a", "takhin.requester.x", "{"));

        // Then
        assertThrows(DamagedObjectException.class, () -> read(Map.of(), configs, 3, Map.of()));
    }

    /** Stores and reads a manifest with one topic. */
    private BackupMetadata read(
            Map<String, String> defaults, List<NodeConfig> configs, int replicas, Map<String, String> ofTopic)
            throws IOException {
        var json = """
            {"version":3,"facts":{"reason":""},"metadata":{"authorization":"enforce","topicDefaults":%s,"configs":%s,
             "topics":[{"name":"t","id":"AAAAAAAAAAAAAAAAAAAACg","partitions":1,"replicationFactor":%d,"configs":%s}]}}
            """.formatted(text(defaults), text(configs), replicas, text(ofTopic));
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        }
        var content = ByteBuffer.wrap(compressed.toByteArray());
        var envelope = ByteBuffer.allocate(5)
                .put((byte) 0)
                .putInt(Checksums.crc32c(StandardCharsets.US_ASCII.encode(MANIFEST), content));
        try (var store = ObjectStores.open(directory)) {
            store.put(MANIFEST, List.of(envelope.flip(), content));
            var catalog = Catalog.read(store, "shop");
            return new BackupReader(store, catalog, List.of(), Runnable::run)
                    .read(catalog.manifests().getFirst())
                    .metadata();
        }
    }

    private static String text(Object value) {
        return new String(RecordJson.toBytes(value), StandardCharsets.UTF_8);
    }
}
