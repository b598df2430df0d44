package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator copies, renames and rolls back data directories, and exchanges the disks of their logs. A disk is changed
 * only through the directory that has last used it, and that directory is never refused.
 */
class LogsStampTest {

    private static final int NODES = 2;
    private static final int STEPS = 30;

    @TempDir
    private Path root;

    @Test
    void onlyTheNewestDirectoryOfANodeChangesItsDisk() {
        // Given
        var seeds = Seeds.byDefault(1, 20);
        var outcomes = new TreeSet<String>();

        // When
        seeds.forEach(seed -> {
            try {
                var machine = new Machine(root.resolve("seed-" + seed));
                var random = new SplittableRandom(seed);
                for (int n = 0; n < STEPS; n++) {
                    outcomes.add(machine.step(random));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        // Then
        assertTrue(
                seeds.count() < 20 || outcomes.containsAll(List.of("starts", "foreign", "copy", "outdated")),
                outcomes::toString);
    }

    @Test
    void aCopyNeverGetsTheRaftLogOfItsOriginal() throws IOException {
        // Given
        var original = root.resolve("original");
        var disk = root.resolve("disk").toString();
        try (var directory = DataDirectory.take(original)) {
            directory.linkRaftLog(disk);
        }
        var copy = Files.createDirectory(root.resolve("copy"));
        DirectoryFormat.mark(copy);
        Files.createDirectories(copy.resolve("snapshots/metadata/1"));
        Executable start = () -> {
            try (var directory = DataDirectory.take(copy)) {
                directory.linkRaftLog(disk);
            }
        };

        // When
        var configured = assertThrows(TakhinException.class, start);
        Files.createSymbolicLink(copy.resolve("raft"), original.resolve("raft").toRealPath());
        var linked = assertThrows(TakhinException.class, () -> DataDirectory.take(copy));

        // Then
        for (var refusal : List.of(configured, linked)) {
            assertTrue(refusal.getMessage().contains("belongs to the data directory"), refusal::toString);
        }
        Files.move(original, root.resolve("replaced"));
        assertDoesNotThrow(start);
        assertThrows(TakhinException.class, () -> DataDirectory.take(root.resolve("replaced")));
    }

    /** The node that a directory or a disk is from, and how often that node had started by then. */
    private record State(int node, int starts) {}

    private static final class Machine {

        private final Path root;
        private final Map<Path, State> directories = new TreeMap<>();
        private final Map<Path, State> disks = new TreeMap<>();
        private final Map<Path, Path> lastUsers = new HashMap<>();
        private int names;

        Machine(Path root) throws IOException {
            this.root = Files.createDirectory(root).toRealPath();
            for (int node = 1; node <= NODES; node++) {
                var data = Files.createDirectory(newName());
                var disk = Files.createDirectory(newName());
                Files.createSymbolicLink(data.resolve("logs"), disk);
                DirectoryFormat.mark(data);
                NodeIdentity.onlyVoter(node, "c", 1, "127.0.0.1:7001").write(data);
                directories.put(data, new State(node, 0));
                disks.put(disk, new State(node, 0));
                lastUsers.put(disk, data);
                var _ = use(data);
            }
        }

        private Path newName() {
            return root.resolve("d" + names++);
        }

        String step(SplittableRandom random) throws IOException {
            var data = pick(directories, random);
            switch (random.nextInt(8)) {
                case 0 -> copy(data, newName());
                case 1 -> rename(data, newName());
                case 2 -> {
                    Files.delete(data.resolve("logs"));
                    Files.createSymbolicLink(data.resolve("logs"), pick(disks, random));
                }
                case 3 -> {
                    var image = pick(directories, random);
                    var aside = newName();
                    rename(data, aside);
                    copy(image.equals(data) ? aside : image, data);
                }
                default -> {
                    return use(data);
                }
            }
            return "changed";
        }

        private static Path pick(Map<Path, State> among, SplittableRandom random) {
            return new ArrayList<>(among.keySet()).get(random.nextInt(among.size()));
        }

        private void rename(Path from, Path to) throws IOException {
            directories.put(Files.move(from, to), directories.remove(from));
        }

        private void copy(Path from, Path to) throws IOException {
            Files.createDirectory(to);
            try (var files = Files.list(from)) {
                for (var file : files.toList()) {
                    Files.copy(file, to.resolve(file.getFileName()), LinkOption.NOFOLLOW_LINKS);
                }
            }
            directories.put(to, directories.get(from));
        }

        private static Path diskOf(Path data) throws IOException {
            return data.resolve("logs").toRealPath();
        }

        /** Starts a node, or checks that this is refused. */
        private String use(Path data) throws IOException {
            var disk = diskOf(data);
            var own = directories.get(data);
            var last = lastUsers.get(disk);
            boolean isForeign = own.node != disks.get(disk).node;
            if (isForeign
                    || (!last.equals(data)
                            && directories.containsKey(last)
                            && diskOf(last).equals(disk))) {
                assertRefused(disk, () -> start(data));
                assertRefused(disk, () -> DirectoryReset.reset(data, true, false));
                return isForeign ? "foreign" : "copy";
            }
            if (own.starts < disks.get(disk).starts) {
                assertRefused(disk, () -> start(data));
                return "outdated";
            }
            start(data);
            directories.put(data, new State(own.node, own.starts + 1));
            disks.put(disk, directories.get(data));
            lastUsers.put(disk, data);
            return "starts";
        }

        private static void start(Path data) throws IOException {
            try (var _ = DataDirectory.take(data);
                    var stamp = new LogsStamp(data)) {
                stamp.requireNewest();
                stamp.start();
            }
        }

        private static void assertRefused(Path disk, Executable command) throws IOException {
            var stamp = disk.resolve("." + LogsStamp.FILE);
            var before = Files.readString(stamp);
            var refusal = assertThrows(TakhinException.class, command).error();
            assertEquals(ErrorCode.REFUSED, refusal.code());
            assertTrue(refusal.message().startsWith("the partition logs in " + disk), refusal::toString);
            assertEquals(before, Files.readString(stamp));
        }
    }
}
