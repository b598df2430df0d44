package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every value that the validation accepts works in the storage: each config at the limits that Kafka accepts. */
class ExtremeTopicConfigsTest {

    private static final List<String> VALUES = List.of(
            "-1",
            "0",
            "1",
            "4",
            "12",
            "1048576",
            String.valueOf(Integer.MAX_VALUE),
            String.valueOf(Long.MAX_VALUE),
            "0.0",
            "1.0",
            "true",
            "");

    @TempDir
    Path directory;

    @Test
    void everyConfigThatIsAcceptedWorks() throws IOException {
        // Given
        var rules = new KafkaTopicConfigRules(Map.of());
        var failures = new ArrayList<String>();
        int accepted = 0;

        // When
        try (var store = new DiskLogStore(StorageOptions.in(directory), rules)) {
            store.open("test", List.of(), (_, _) -> {});
            for (var name : LogConfig.configKeys().keySet()) {
                for (var value : VALUES) {
                    var configs = Map.of(name, value);
                    if (rules.problem(configs).isEmpty()) {
                        accepted++;
                        try {
                            use(store, accepted, configs);
                        } catch (IOException | RuntimeException e) {
                            failures.add(name + "=" + value + ": " + e);
                        }
                    }
                }
            }
        }

        // Then
        assertEquals(List.of(), failures, "of " + accepted);
    }

    private void use(DiskLogStore store, int number, Map<String, String> configs) throws IOException {
        var topic = new TopicState(
                new TopicId(1, number), "topic-" + number, List.of(0), 1, new TreeMap<>(configs), 5, null);
        store.create(topic);
        var log = store.replica(topic.partition(0)).orElseThrow();
        for (int batch = 0; batch < 3; batch++) {
            var records = Records.batch("value");
            BatchHeader.readAll(records).getFirst().stamp(records, batch, 1);
            log.appendCommitted(records);
        }
        log.flush();
        int segments = 0;
        assertEquals(3, log.endOffset());
        var partition = directory.resolve(topic.id().toString()).resolve(topic.name() + "-0");
        try (var files = Files.newDirectoryStream(partition, "*.log")) {
            for (var _ : files) {
                segments++;
            }
        }
        if (segments > 2) {
            throw new IOException(segments + " segments for 3 records");
        }
        store.delete(topic);
    }
}
