package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The bytes of entries and snapshots at each feature level. Files of a released level are never rewritten;
 * {@code -Dgolden.write=true} creates missing ones.
 */
class FormatsTest {

    private static final Path GOLDEN = Path.of("src/test/resources/formats");

    @ParameterizedTest
    @ValueSource(ints = {1})
    void entriesAndSnapshotsKeepTheirBytes(int level) throws IOException {
        // Given
        var file = GOLDEN.resolve("level-" + level + ".txt");
        var lines = lines(level);
        if (Boolean.getBoolean("golden.write") && Files.notExists(file)) {
            Files.createDirectories(GOLDEN);
            Files.write(file, lines);
        }

        // When
        var golden = Files.readAllLines(file);

        // Then
        assertEquals(String.join("\n", golden), String.join("\n", lines));
        for (var line : golden) {
            if (line.startsWith("metadata ")) {
                var json = line.substring("metadata ".length());
                var command = RecordJson.read(
                        json.getBytes(StandardCharsets.UTF_8), MetadataCommand.class, RecordJson.Unknown.REFUSE);
                assertEquals(json, SampleEntries.text(MetadataGroup.toBytes(command)));
            }
        }
    }

    private static List<String> lines(int level) {
        var lines = new ArrayList<String>();
        var metadata =
                new MetadataGroup(new HeapMetadataStore(), new KafkaTopicConfigRules(Map.of()), new RecordedFaults());
        long index = 0;
        for (var command : SampleEntries.metadata(level)) {
            if (FeatureLevel.of(command) <= level) {
                var entry = MetadataGroup.toBytes(command);
                lines.add("metadata " + SampleEntries.text(entry));
                metadata.apply(1, ++index, entry.duplicate());
                if (command instanceof MetadataCommand.HoldLeaders) {
                    lines.add(
                            "metadata-snapshot " + hex(index, metadata.capture().body()));
                }
            }
        }
        var image = DataGroupImage.empty(0);
        for (var command : SampleEntries.data(level)) {
            var bytes = DataGroup.toBytes(command);
            lines.add("data " + HexFormat.of().formatHex(SampleEntries.bytes(bytes)));
            image = DataMachine.apply(image, 1, ++index, bytes.duplicate()).image();
            if (command instanceof DataCommand.PlaceTopic) {
                var entry = SampleEntries.append().toBytes();
                lines.add("append " + HexFormat.of().formatHex(SampleEntries.bytes(entry)));
                image = DataMachine.apply(image, 1, ++index, entry.duplicate()).image();
                lines.add("data-snapshot " + hex(index, RecordJson.toBytes(DataSnapshot.of(image))));
            }
        }
        return lines;
    }

    private static String hex(long index, byte[] body) {
        return HexFormat.of().formatHex(new Snapshot(new LogPosition(1, index), body).toBytes());
    }
}
