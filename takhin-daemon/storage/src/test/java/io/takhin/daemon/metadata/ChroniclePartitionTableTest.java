package io.takhin.daemon.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChroniclePartitionTableTest {

    private static final int PAGE = 4096;
    private static final int SECTOR = 512;

    @TempDir
    Path directory;

    private static PartitionId id(int partition) {
        return new PartitionId(new TopicId(7, partition % 3 + 1), partition);
    }

    private static LogSummary summary(int n, int version) {
        return new LogSummary(
                new OffsetRange(n, n + 9L + version),
                n + 7L,
                1,
                version,
                1000L * n,
                n % 2 == 0,
                n % 3 == 0,
                new LogSummary.Oldest(5, 6));
    }

    private List<Path> files() throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "emptied", "overwritten"})
    void worksWhenItsFileIsDamagedWhileItIsOpen(String damage) throws IOException {
        // Given
        try (var table = ChroniclePartitionTable.open(directory)) {
            table.put(id(1), summary(1, 1));
            var file = files().getFirst();
            var ones = new byte[(int) Files.size(file)];
            Arrays.fill(ones, (byte) -1);

            // When
            switch (damage) {
                case "deleted" -> Files.delete(file);
                case "emptied" -> Files.write(file, new byte[0]);
                default -> Files.write(file, ones, StandardOpenOption.WRITE);
            }
            table.put(id(2), summary(2, 1));

            // Then
            assertEquals(Optional.of(summary(1, 1)), table.get(id(1)));
        }
        try (var table = ChroniclePartitionTable.open(directory)) {
            assertEquals(Optional.of(summary(1, 1)), table.get(id(1)));
            assertEquals(Optional.of(summary(2, 1)), table.get(id(2)));
        }
    }

    @Test
    void growsAndKeepsItsEntriesOverARestart() throws IOException {
        // Given
        try (var table = ChroniclePartitionTable.open(directory)) {
            assertEquals(List.of(), files());
            for (int n = 0; n < 10_000; n++) {
                table.put(id(n), summary(n, 1));
            }
            table.remove(id(0));
            table.retain(id -> id.partition() != 1);
        }
        // When
        try (var table = ChroniclePartitionTable.open(directory)) {
            // Then
            assertTrue(table.wasIntact());
            assertEquals(9998, table.size());
            for (int n = 0; n < 10_000; n++) {
                assertEquals(n < 2 ? Optional.empty() : Optional.of(summary(n, 1)), table.get(id(n)));
            }
            assertEquals(1, files().size());
        }
    }

    @Test
    void returnsOnlyEntriesThatWerePutWhicheverPagesAPowerLossHasTorn() throws IOException {
        // Given the file at two times, both while it is open
        byte[] before;
        byte[] after;
        try (var table = ChroniclePartitionTable.open(directory)) {
            for (int n = 0; n < 1000; n++) {
                table.put(id(n), summary(n, 1));
            }
            before = Files.readAllBytes(files().getFirst());
            for (int n = 0; n < 1000; n++) {
                table.remove(id(n * 7 % 1000));
                table.put(id(n + 500), summary(n + 500, 2));
            }
            after = Files.readAllBytes(files().getFirst());
        }
        long found = 0;
        long first = Long.getLong("takhin.seed", 0);
        for (long seed = first; seed < first + Integer.getInteger("takhin.seeds", 15); seed++) {
            // When
            Files.write(
                    files().isEmpty() ? directory.resolve("partitions") : files().getFirst(),
                    torn(before, after, new Random(seed)));
            try (var table = ChroniclePartitionTable.open(directory)) {
                // Then
                for (int n = 0; n < 1500; n++) {
                    var entry = table.get(id(n));
                    assertTrue(
                            entry.isEmpty()
                                    || List.of(summary(n, 1), summary(n, 2)).contains(entry.get()),
                            "seed " + seed);
                    found += entry.isPresent() ? 1 : 0;
                    table.put(id(n), summary(n, 3));
                }
                for (int n = 0; n < 1500; n++) {
                    assertEquals(Optional.of(summary(n, 3)), table.get(id(n)), "seed " + seed);
                }
            }
        }
        assertTrue(found > 0, "recovery keeps the entries that are whole");
    }

    @Test
    void findsEveryEntryAfterAKill(@TempDir Path killed) throws IOException {
        // Given
        try (var table = ChroniclePartitionTable.open(directory)) {
            for (int n = 0; n < 200; n++) {
                table.put(id(n % 100), summary(n % 100, n / 100));
            }
            Files.copy(files().getFirst(), killed.resolve(files().getFirst().getFileName()));
        }
        // When
        try (var table = ChroniclePartitionTable.open(killed)) {
            // Then
            assertFalse(table.wasIntact());
            for (int n = 0; n < 100; n++) {
                assertEquals(Optional.of(summary(n, 1)), table.get(id(n)));
            }
        }
    }

    /** Each page or sector is old or new, and some were never written. */
    private static byte[] torn(byte[] before, byte[] after, Random random) {
        int unit = random.nextBoolean() ? PAGE : SECTOR;
        int zeroed = random.nextInt(3) == 0 ? 10 : 0;
        var bytes = after.clone();
        for (int at = 0; at < bytes.length; at += unit) {
            int end = Math.min(bytes.length, at + unit);
            int percent = random.nextInt(100);
            if (percent < zeroed) {
                Arrays.fill(bytes, at, end, (byte) 0);
            } else if (percent < 50) {
                System.arraycopy(Arrays.copyOf(before, after.length), at, bytes, at, end - at);
            }
        }
        return random.nextInt(10) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }
}
