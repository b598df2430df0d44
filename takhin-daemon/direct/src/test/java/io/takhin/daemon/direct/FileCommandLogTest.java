package io.takhin.daemon.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import io.takhin.daemon.port.log.OfflineCause;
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
    void continuesItsSegmentIfTheDiskIsTooFullForTheNextOne() throws Exception {
        // Given
        var full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full));
        var first = everyKind().subList(0, 2);
        try (var log = open()) {
            log.append(first);
            Files.createSymbolicLink(Path.of(copy(CommandSegment.path(directory, 3)) + ".tmp"), full);

            // When
            var failure = assertThrows(IOException.class, () -> log.snapshot(2, image(first)));
            log.append(everyKind().subList(2, 6));

            // Then
            assertEquals(OfflineCause.DISK_FULL, OfflineCause.of(failure));
        }
        try (var log = open()) {
            assertEquals(everyKind().subList(2, 6), replay(log, 2));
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
                Files.write(copy(path), Arrays.copyOf(bytes, whole));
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
    void recreatesASegmentWithAnIncompleteHeader() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind());
            log.snapshot(6, image(everyKind()));
        }
        var last = all(".commands").getLast();
        for (int length = 0; length < CommandSegment.HEADER_BYTES; length++) {
            Files.write(last, Arrays.copyOf(Files.readAllBytes(last), length));

            // When
            try (var log = open()) {
                // Then
                assertEquals(6, log.lastIndex());
            }
            assertEquals(CommandSegment.HEADER_BYTES, Files.size(last));
        }
    }

    @Test
    void rejectsAnyByteThatIsChangedInBothFiles() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.append(everyKind().subList(2, 4));
        }
        var path = only(".commands");

        try (var log = open()) {
            log.append(everyKind().subList(4, 6));
        }
        var good = Files.readAllBytes(path);

        for (int at = 0; at < good.length; at++) {
            var bad = good.clone();
            bad[at] ^= 0x10;
            Files.write(path, bad, StandardOpenOption.WRITE);
            Files.write(copy(path), bad, StandardOpenOption.WRITE);

            // When
            var failure = assertThrows(DamagedFileException.class, this::open, "byte " + at);

            // Then
            assertTrue(failure.getMessage().startsWith(path + " is damaged at byte "), failure.getMessage());

            assertEquals(good.length, Files.size(path), "nothing is cut");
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
    void keepsTwoSnapshotsAndTheSegmentsAfterTheOlder() throws Exception {
        // When
        try (var log = open()) {
            log.append(everyKind());
            for (int round = 0; round < 5; round++) {
                log.snapshot(log.lastIndex(), image(everyKind()));
                log.append(List.of(new AllocateProducerIds(1)));
            }
        }

        // Then
        assertEquals(2, all(".snapshot").size());
        assertEquals(2, all(".commands").size());
        assertEquals(2, all(".copy").size());
        try (var log = open()) {
            assertEquals(10, log.snapshot().index());
            assertEquals(11, log.lastIndex());
        }
    }

    @Test
    void fallsBackToTheOlderSnapshot() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.snapshot(2, image(everyKind().subList(0, 2)));
            log.append(everyKind().subList(2, 4));
            log.snapshot(4, image(everyKind().subList(0, 4)));
            log.append(everyKind().subList(4, 6));
        }
        var newest = all(".snapshot").getLast();
        var good = Files.readAllBytes(newest);
        for (int at = 0; at < good.length; at++) {
            var bad = good.clone();
            bad[at] ^= 0x10;
            Files.write(newest, bad, StandardOpenOption.WRITE);

            // When
            try (var log = open()) {
                // Then
                assertEquals(2, log.snapshot().index(), "byte " + at);
                assertEquals(everyKind().subList(2, 6), replay(log, 2));
            }
        }
    }

    @Test
    void replacesADamagedSnapshotAtTheNext() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.snapshot(2, image(everyKind().subList(0, 2)));
            log.append(everyKind().subList(2, 4));
            log.snapshot(4, image(everyKind().subList(0, 4)));
        }
        Files.writeString(all(".snapshot").getLast(), "broken");

        // When
        try (var log = open()) {
            log.append(everyKind().subList(4, 6));
            log.snapshot(6, image(everyKind()));
        }

        // Then
        Files.writeString(all(".snapshot").getLast(), "broken too");
        try (var log = open()) {
            assertEquals(2, log.snapshot().index());
            assertEquals(everyKind().subList(2, 6), replay(log, 2));
        }
    }

    @Test
    void refusesToOpenWithAGapAfterTheNewestValidSnapshot() throws Exception {
        // Given
        try (var log = open()) {
            log.append(everyKind().subList(0, 2));
            log.snapshot(2, image(everyKind().subList(0, 2)));
            log.append(everyKind().subList(2, 4));
            log.snapshot(4, image(everyKind().subList(0, 4)));
        }
        for (var snapshot : all(".snapshot")) {
            Files.writeString(snapshot, "broken");
        }

        // Then
        assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("lacks the commands 1 to 2"));
        for (var segment : all(".commands")) {
            Files.delete(segment);
            Files.delete(copy(segment));
        }
        assertThrows(IOException.class, this::open);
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
            log.append(everyKind().subList(2, 4));
            log.snapshot(4, image(everyKind().subList(0, 4)));
        }
        Files.delete(all(".snapshot").getLast());
        CommandSegment.list(directory).getFirst().delete();

        // Then
        assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("lacks the commands 3 to 4"));
        CommandSegment.list(directory).getFirst().delete();
        assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("no command segments"));
    }

    @ParameterizedTest
    @ValueSource(strings = {".commands", ".copy"})
    void keepsAcknowledgedCommandsAfterAnyFaultOfOneFile(String suffix) throws Exception {
        // Given
        var commands = everyKind().subList(4, 6);
        try (var log = open()) {
            log.append(commands.subList(0, 1));
            log.append(commands.subList(1, 2));
        }
        var path = only(suffix);
        var good = Files.readAllBytes(path);

        // When, then
        for (int at = good.length - 1; at >= 0; at--) {
            var flipped = good.clone();
            flipped[at] ^= 0x10;
            Files.write(path, flipped);
            assertRepaired(commands);
            Files.write(path, Arrays.copyOf(good, at));
            assertRepaired(commands);
        }
        Files.delete(path);
        assertRepaired(commands);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsEveryAcknowledgedCommandOrRefusesToOpenAfterFaultsOfSeveralFiles(long seed) throws Exception {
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
                assertTrue(faults > 1, "history " + history + ": " + e);
            }

            // Then
            try (var log = open()) {
                assertEquals(
                        acknowledged,
                        log.snapshot().index()
                                + replay(log, log.snapshot().index()).size(),
                        "history " + history);
            } catch (DamagedFileException e) {
                assertTrue(faults > 1, "history " + history + ": " + e);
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

    private void assertRepaired(List<MetadataCommand> commands) throws IOException {
        try (var log = open()) {
            assertEquals(commands, replay(log, 0));
        }
        assertEquals(-1, Files.mismatch(only(".commands"), only(".copy")));
    }

    @Test
    void rejectsALongerFileOfAnotherLog() throws Exception {
        // Given
        var elsewhere = directory.resolveSibling("other");
        try (var log = open();
                var other = FileCommandLog.open(elsewhere)) {
            log.append(everyKind().subList(0, 1));
            other.append(everyKind());
        }

        // When
        Files.write(only(".commands"), Files.readAllBytes(CommandSegment.path(elsewhere, 1)));

        // Then
        assertThrows(DamagedFileException.class, this::open);
    }

    private static Path copy(Path segment) {
        return Path.of(segment + ".copy");
    }
}
