package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metadata group starts from its Chronicle Map where it can. */
class MetadataGroupTest {

    /** Behind the last command, as Raft has entries of its own. */
    private static final long INDEX = 9;

    @TempDir
    private Path directory;

    private Snapshot snapshot;

    @BeforeEach
    void applyAndClose() throws IOException {
        snapshot = run(List.of("orders", "payments"));
    }

    /** A run from nothing that creates topics, takes a snapshot and ends cleanly. */
    private Snapshot run(List<String> topics) throws IOException {
        try (var store = ChronicleMetadataStore.open(directory)) {
            var group = group(store);
            group.clear();
            group.apply(
                    1,
                    1,
                    MetadataGroup.toBytes(new MetadataCommand.FormatCluster("c1", 1))
                            .duplicate());
            for (int n = 0; n < topics.size(); n++) {
                var create = new MetadataCommand.CreateTopic(new TopicId(1, n), topics.get(n), 1, 1, Map.of(), 5, null);
                group.apply(1, n + 2, MetadataGroup.toBytes(create).duplicate());
            }
            assertEquals(topics.size(), group.newest().image().topics().size());
            var taken = new Snapshot(new LogPosition(1, INDEX), group.capture().body());
            group.suspend(taken);
            return taken;
        }
    }

    private static MetadataGroup group(ChronicleMetadataStore store) {
        return new MetadataGroup(store, new KafkaTopicConfigRules(Map.of()), new RecordedFaults());
    }

    /** The names of the topics after a start, and the map's file: a map that is rebuilt has a new one. */
    private List<String> start(Snapshot from) throws IOException {
        try (var store = ChronicleMetadataStore.open(directory)) {
            var group = group(store);
            group.resume(from);
            assertEquals(INDEX, group.newest().index());
            assertEquals(group.newest().image(), store.image(), "the map has what the group has");
            return group.newest().image().topicsByName().stream()
                    .map(TopicState::name)
                    .toList();
        }
    }

    private String map() throws IOException {
        try (var files = Files.newDirectoryStream(directory, "*.cm3")) {
            return String.valueOf(files.iterator().next().getFileName());
        }
    }

    @Test
    void continuesFromTheMapAfterACleanShutdown() throws IOException {
        // Given
        var before = map();

        // When
        var topics = start(snapshot);

        // Then
        assertEquals(List.of("orders", "payments"), topics);
        assertEquals(before, map(), "it was not written anew");
    }

    @Test
    void rebuildsTheMapAfterACrash() throws IOException {
        // Given: only a clean shutdown leaves this file
        Files.delete(directory.resolve("CLEAN"));

        // When
        var topics = start(snapshot);

        // Then
        assertEquals(List.of("orders", "payments"), topics);
    }

    @Test
    void rebuildsAMapThatDisagreesWithTheSnapshot() throws IOException {
        // Given: the map of another run, at the same index
        run(List.of("other"));
        var before = map();

        // When
        var topics = start(snapshot);

        // Then
        assertEquals(List.of("orders", "payments"), topics);
        assertEquals(false, before.equals(map()), "it was written anew");
    }
}
