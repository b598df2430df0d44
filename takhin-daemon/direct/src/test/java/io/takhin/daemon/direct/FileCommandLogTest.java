package io.takhin.daemon.direct;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataCommand.AllocateProducerIds;
import io.takhin.daemon.core.metadata.MetadataCommand.AlterConfigs;
import io.takhin.daemon.core.metadata.MetadataCommand.CreateTopic;
import io.takhin.daemon.core.metadata.MetadataCommand.DeleteTopic;
import io.takhin.daemon.core.metadata.MetadataCommand.FormatCluster;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileCommandLogTest {

    private Path directory;

    @BeforeEach
    void chooseDirectory(@TempDir Path meta) {
        directory = meta.resolve("commands");
    }

    private static List<MetadataCommand> everyKind() {
        var id = new TopicId(1, 2);
        return List.of(
                new FormatCluster("cluster", 1),
                new CreateTopic(id, "orders", 3, 1, Map.of("retention.ms", "5"), 1234, null),
                new MetadataCommand.AddPartitions(id, 5),
                new AlterConfigs(id, Map.of("a", "ü"), List.of("retention.ms")),
                new AllocateProducerIds(10),
                new DeleteTopic(id));
    }

    private FileCommandLog open() throws IOException {
        return FileCommandLog.open(directory);
    }

    private static List<MetadataCommand> replay(FileCommandLog log, long index) throws IOException {
        var commands = new ArrayList<MetadataCommand>();
        log.replay(index, (at, command) -> {
            assertEquals(index + commands.size() + 1, at);
            commands.add(command);
        });
        return commands;
    }

    private static MetadataImage image(List<MetadataCommand> commands) {
        var image = MetadataImage.EMPTY;
        for (var command : commands) {
            if (MetadataMachine.decide(image, command) instanceof Decision.Accepted(var events)) {
                image = image.with(events);
            }
        }
        return image;
    }

    private Path only(String suffix) throws IOException {
        var found = all(suffix);
        assertEquals(1, found.size(), found.toString());
        return found.getFirst();
    }

    private List<Path> all(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void keepsEveryKindOfCommandInOrder() throws Exception {
        // Given
        try (var log = open()) {
            assertEquals(0, log.lastIndex());
            assertEquals(2, log.append(everyKind().subList(0, 2)));
            assertEquals(6, log.append(everyKind().subList(2, 6)));
        }

        // When
        try (var log = open()) {
            // Then
            assertEquals(6, log.lastIndex());
            assertEquals(everyKind(), replay(log, 0));
            assertEquals(everyKind().subList(3, 6), replay(log, 3));
            assertEquals(7, log.append(List.of(new AllocateProducerIds(1))));
        }
    }

    @Test
    void truncatesAnIncompleteFrameWhereverItEnds() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
        }
        var path = only(".commands");
        int whole = (int) Files.size(path);
        try (var log = open()) {
            log.append(everyKind().subList(2, 6));
        }
        var bytes = Files.readAllBytes(path);

        for (int length = whole; length < bytes.length; length++) {
            var tails = length % 16 == 0 ? List.of(new byte[0], new byte[64]) : List.of(new byte[0]);
            for (var tail : tails) {
                Files.write(path, Arrays.copyOf(bytes, length));
                Files.write(path, tail, StandardOpenOption.APPEND);
                new CommandLogEnd(directory).write(2);

                // When
                try (var log = open()) {
                    // Then
                    assertEquals(2, log.lastIndex(), "cut at " + length);
                    assertEquals(whole, Files.size(path));
                    assertEquals(3, log.append(List.of(new AllocateProducerIds(1))));
                }
                try (var log = open()) {
                    assertEquals(3, replay(log, 0).size());
                }
            }
        }
    }

    @Test
    void refusesToOpenAfterAnyDamageToAcknowledgedCommandsAndKeepsTheFile() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.append(everyKind().subList(2, 6));
        }
        var path = only(".commands");
        var good = Files.readAllBytes(path);

        for (int at = 0; at < good.length; at++) {
            var flipped = good.clone();
            flipped[at] ^= 0x10;
            for (var bad : List.of(flipped, Arrays.copyOf(good, at))) {
                Files.write(path, bad);

                // When
                assertThrows(DamagedFileException.class, this::open, "byte " + at);

                // Then
                assertArrayEquals(bad, Files.readAllBytes(path));
            }
        }
    }

    @Test
    void keepsACopyOfADamagedSegmentIfTheLastAcknowledgedCommandIsUnknown() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.append(everyKind().subList(2, 6));
        }
        var path = only(".commands");
        var bad = Files.readAllBytes(path);
        bad[bad.length - 1] ^= 0x10;
        Files.write(path, bad);
        Files.delete(new CommandLogEnd(directory).file());

        // When
        try (var log = open()) {
            // Then
            assertEquals(2, log.lastIndex());
            assertArrayEquals(bad, Files.readAllBytes(directory.resolveSibling(path.getFileName() + ".damaged")));
        }
    }

    @Test
    void readsTheNewestSnapshotAndTheCommandsAfterIt() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 5));
            log.snapshot(5, image(everyKind().subList(0, 5)));
            log.append(everyKind().subList(5, 6));
        }

        // When
        try (var log = open()) {
            // Then
            assertEquals(5, log.snapshot().index());
            assertEquals(image(everyKind().subList(0, 5)), log.snapshot().image());
            assertEquals(6, log.lastIndex());
            assertEquals(everyKind().subList(5, 6), replay(log, 5));
        }
    }

    @Test
    void keepsOnlyTheNewestSnapshotAndItsSegment() throws Exception {
        // When
        try (var log = open()) {
            log.append(everyKind());
            for (int round = 0; round < 5; round++) {
                log.snapshot(log.lastIndex(), image(everyKind()));
                log.append(List.of(new AllocateProducerIds(1)));
            }
        }

        // Then
        assertEquals(List.of(only(".snapshot"), only(".commands")), all(""));
        try (var log = open()) {
            assertEquals(10, log.snapshot().index());
            assertEquals(11, log.lastIndex());
        }
    }

    @Test
    void continuesAfterACrashBetweenASnapshotAndItsSegment() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
        }
        MetadataSnapshotFile.write(directory, 2, image(everyKind().subList(0, 2)));

        // When
        try (var log = open()) {
            log.append(everyKind().subList(2, 6));
        }

        // Then
        try (var log = open()) {
            assertEquals(everyKind().subList(2, 6), replay(log, 2));
        }
    }

    @Test
    void refusesToOpenWithADamagedOrMissingSnapshot() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 4));
            log.snapshot(4, image(everyKind().subList(0, 4)));
        }
        var snapshot = only(".snapshot");
        var good = Files.readAllBytes(snapshot);

        // When, then
        for (int at = 0; at < good.length; at++) {
            var bad = good.clone();
            bad[at] ^= 0x10;
            Files.write(snapshot, bad, StandardOpenOption.WRITE);
            assertThrows(IOException.class, this::open, "byte " + at);
        }
        // The last change was outside the header. A start names the next step for this exception.
        assertThrows(DamagedFileException.class, this::open);
        Files.delete(snapshot);
        assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("lacks the snapshot"));
    }

    @Test
    void ignoresAnIncompleteSnapshot() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind());
        }
        var unfinished = directory.resolve("00000000000000000006.snapshot.tmp");
        Files.writeString(unfinished, "{");

        // When
        try (var log = open()) {
            // Then
            assertEquals(0, log.snapshot().index());
            assertEquals(6, log.lastIndex());
            assertFalse(Files.exists(unfinished));
        }
    }

    @Test
    void refusesToOpenWithAMissingSegment() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.snapshot(2, image(everyKind().subList(0, 2)));
        }

        // When
        Files.delete(only(".commands"));

        // Then
        assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("no command segment"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsEveryAcknowledgedCommandOrRefusesToOpenAfterFaults(long seed) throws Exception {
        var random = new Random(seed);
        for (int history = 0; history < 60; history++) {
            // Given
            directory = directory.resolveSibling("commands-" + history);
            var older = new HashMap<Path, byte[]>();
            long acknowledged = 0;
            int faults = 0;

            // When
            try (var log = open()) {
                for (int step = 0; step < 10; step++) {
                    switch (random.nextInt(6)) {
                        case 0 -> log.snapshot(log.lastIndex(), MetadataImage.EMPTY);
                        case 1 -> {
                            for (var file : all("")) {
                                older.put(file, Files.readAllBytes(file));
                            }
                        }
                        case 2 -> faults += damage(random, older);
                        default -> acknowledged = log.append(List.of(new AllocateProducerIds(1)));
                    }
                }
            } catch (IOException e) {
                assertTrue(faults > 0, "history " + history + ": " + e);
            }

            // Then
            try (var log = open()) {
                assertEquals(
                        acknowledged,
                        log.snapshot().index()
                                + replay(log, log.snapshot().index()).size(),
                        "history " + history);
            } catch (DamagedFileException e) {
                assertTrue(faults > 0, "history " + history + ": " + e);
            }
        }
    }

    /** Deletes some files, or replaces them by older versions or copies, and returns their number. */
    private int damage(Random random, Map<Path, byte[]> older) throws IOException {
        boolean replaces = random.nextBoolean();
        var files = all("").stream().filter(_ -> random.nextBoolean()).toList();
        for (var file : files) {
            var bytes = older.getOrDefault(file, Files.readAllBytes(file));
            Files.delete(file);
            if (replaces) {
                Files.write(file, bytes);
            }
        }
        return files.size();
    }
}
