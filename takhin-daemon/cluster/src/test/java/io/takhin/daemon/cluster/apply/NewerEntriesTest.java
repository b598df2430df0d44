package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Whatever a newer release adds to an entry or a snapshot, and wherever, a replica of this release stops without a
 * change. If it skipped the entry, or ignored the addition, it would differ from the replicas of that release.
 */
class NewerEntriesTest {

    private static final String MEMBER = "\"later\":{\"unknown\":[[{}]]}";

    /** The text with a further member in each of its objects, and with another name for each of its types. */
    private static List<byte[]> newer(byte[] entry) {
        var text = new String(entry, StandardCharsets.UTF_8);
        var variants = Stream.concat(
                        inserted(text, "(?<!\\{)(?=})", "," + MEMBER), inserted(text, "(?<=\\{\"type\":\")", "later"))
                .map(variant -> variant.getBytes(StandardCharsets.UTF_8))
                .toList();
        assertTrue(variants.size() > 1, text);
        return variants;
    }

    private static Stream<String> inserted(String text, String positions, String addition) {
        return Pattern.compile(positions)
                .matcher(text)
                .results()
                .map(at -> new StringBuilder(text).insert(at.start(), addition).toString());
    }

    @Test
    void theMetadataStopsAtEveryAddition() {
        var faults = new RecordedFaults();
        var group = new MetadataGroup(new HeapMetadataStore(), new KafkaTopicConfigRules(Map.of()), faults);
        for (var command : SampleEntries.metadata()) {
            // Given
            var before = group.newest();
            var entry = MetadataGroup.toBytes(command);

            // When, Then
            for (var variant : newer(SampleEntries.bytes(entry))) {
                assertStops(variant, () -> group.apply(1, before.index() + 1, ByteBuffer.wrap(variant)));
                assertStops(variant, () -> MetadataGroup.after(before.image(), ByteBuffer.wrap(variant)));
                assertTrue(group.problem(ByteBuffer.wrap(variant)).isPresent(), "a leader must refuse it");
            }
            assertEquals(before, group.newest());
            group.apply(1, before.index() + 1, entry);
        }
        for (var variant : newer(group.capture().body())) {
            assertStops(variant, () -> group.load(1000, variant));
        }
        assertEquals(List.of(), faults.skipped());
    }

    @Test
    void aDataGroupStopsAtEveryAddition() {
        var image = DataGroupImage.empty(0);
        for (var command : SampleEntries.data()) {
            // Given
            var before = image;
            var entry = DataGroup.toBytes(command);

            // When, Then
            for (var variant : newer(SampleEntries.bytes(entry))) {
                assertStops(variant, () -> DataMachine.apply(before, 1, 1, ByteBuffer.wrap(variant)));
                assertTrue(
                        DataMachine.problem(before, ByteBuffer.wrap(variant)).isPresent(), "a leader must refuse it");
            }
            image = DataMachine.apply(image, 1, 1, entry).image();
            image = DataMachine.apply(image, 1, 1, SampleEntries.append().toBytes())
                    .image();
            if (!image.topics().isEmpty()) {
                for (var variant : newer(RecordJson.toBytes(DataSnapshot.of(image)))) {
                    assertStops(variant, () -> DataGroup.imageOf(variant));
                }
            }
        }
    }

    @Test
    void aDataGroupStopsAtAnUnknownKindOfEntryOrOriginOfAnAppend() {
        int origin = 1 + 8 + 4 + 16 + 4;
        for (int position : List.of(0, origin)) {
            var entry = SampleEntries.bytes(SampleEntries.append().toBytes().put(position, (byte) 9));
            assertStops(entry, () -> DataMachine.apply(DataGroupImage.empty(0), 1, 1, ByteBuffer.wrap(entry)));
        }
    }

    @Test
    void aSnapshotOfALaterLevelNamesItsRelease() {
        // Given
        var body = "{\"featureLevel\":99,\"release\":\"9.0.0\",\"events\":7}".getBytes(StandardCharsets.UTF_8);

        // When
        var refused = assertThrows(UnsupportedLevelException.class, () -> MetadataGroup.imageOf(body));

        // Then
        assertTrue(refused.getMessage().contains("feature level 99 of release 9.0.0"), refused::getMessage);
    }

    private static void assertStops(byte[] entry, Executable reading) {
        assertThrows(UnsupportedLevelException.class, reading, () -> new String(entry, StandardCharsets.UTF_8));
    }
}
