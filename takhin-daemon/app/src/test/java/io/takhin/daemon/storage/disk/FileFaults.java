package io.takhin.daemon.storage.disk;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** Damages a random file or directory of a tree. It finds them by listing, and knows no format. */
public final class FileFaults {
    private final Path root;
    private final Random random;
    private final List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    /** Earlier states of the tree: the content of each file. */
    private final List<Map<Path, byte[]>> versions = new ArrayList<>();

    /** What happens to a file. The first four also happen to directories. */
    public enum Kind {
        DELETED,
        EMPTIED,
        SWAPPED,
        OUTDATED,
        CUT,
        ZEROED,
        FLIPPED,
        /** A block is replaced by one of another file, or from another position of the same file. */
        MISDIRECTED
    }

    /** A fault and the paths that it has changed. */
    public record Fault(Kind kind, List<Path> paths) {}

    public FileFaults(Path root, Random random) {
        this.root = root;
        this.random = random;
    }

    /** Keeps the present state as an older version for later faults. */
    public void remember() throws IOException {
        var version = new TreeMap<Path, byte[]>();
        for (var path : list(root)) {
            if (Files.isRegularFile(path)) {
                version.put(path, Files.readAllBytes(path));
            }
        }
        versions.add(version);
    }

    /** Ends the faults that can bring back older bytes. A swap can, by undoing an earlier one. */
    public void forget() {
        kinds.removeAll(List.of(Kind.SWAPPED, Kind.OUTDATED, Kind.MISDIRECTED));
    }

    /** Injects a fault, unless the tree does not exist. */
    public Optional<Fault> inject() throws IOException {
        var all = list(root);
        while (!all.isEmpty()) {
            // Choosing the type of name first keeps rare files from being outnumbered.
            var type = any(all.stream().map(FileFaults::type).distinct().toList());
            var path = any(all.stream().filter(each -> type(each).equals(type)).toList());
            var kind = any(kinds);
            var changed = switch (kind) {
                case DELETED -> delete(path);
                case EMPTIED -> empty(path);
                case SWAPPED -> swap(path, all);
                case OUTDATED -> outdate(path);
                case MISDIRECTED -> misdirect(path, all);
                case CUT, ZEROED, FLIPPED -> edit(path, kind);
            };
            if (!changed.isEmpty()) {
                return Optional.of(new Fault(kind, changed));
            }
        }
        return Optional.empty();
    }

    private static String type(Path path) {
        return Files.isDirectory(path) ? "/" : path.getFileName().toString().replaceAll("[0-9.]", "");
    }

    private static List<Path> delete(Path path) throws IOException {
        DurableFiles.deleteTree(path);
        return List.of(path);
    }

    private static List<Path> empty(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(Files.write(path, new byte[0]));
        }
        DurableFiles.deleteTree(path);
        return List.of(Files.createDirectory(path));
    }

    private List<Path> swap(Path path, List<Path> all) throws IOException {
        boolean alike = Files.isDirectory(path) || random.nextInt(4) > 0;
        var others = all.stream()
                .filter(other -> !other.startsWith(path) && !path.startsWith(other))
                .filter(other -> alike ? type(other).equals(type(path)) : Files.isRegularFile(other))
                .toList();
        if (others.isEmpty()) {
            return List.of();
        }
        var other = any(others);
        if (Files.isDirectory(path) || random.nextBoolean()) {
            var aside = Files.move(path, root.resolveSibling("aside"));
            return List.of(Files.move(other, path), Files.move(aside, other));
        }
        var content = Files.readAllBytes(path);
        return List.of(Files.write(path, Files.readAllBytes(other)), Files.write(other, content));
    }

    private List<Path> misdirect(Path path, List<Path> all) throws IOException {
        if (Files.isDirectory(path)) {
            return List.of();
        }
        // A block of the same format at the same position is the hardest to recognize.
        var other =
                any(all.stream().filter(each -> type(each).equals(type(path))).toList());
        var source = Files.readAllBytes(other);
        var bytes = Files.readAllBytes(path);
        int blockBytes = 1 << random.nextInt(5, 13);
        int to = random.nextInt(1 + bytes.length / blockBytes) * blockBytes;
        int from = other.equals(path) || random.nextInt(4) == 0
                ? random.nextInt(1 + source.length / blockBytes) * blockBytes
                : to;
        int count = Math.min(blockBytes, Math.min(bytes.length - to, source.length - from));
        if (count <= 0 || Arrays.equals(source, from, from + count, bytes, to, to + count)) {
            return List.of();
        }
        System.arraycopy(source, from, bytes, to, count);
        return List.of(Files.write(path, bytes));
    }

    private List<Path> outdate(Path path) throws IOException {
        var files = new TreeMap<>(versions.isEmpty() ? Map.<Path, byte[]>of() : any(versions));
        files.keySet().removeIf(file -> !file.startsWith(path));
        if (files.isEmpty()) {
            return List.of();
        }
        if (random.nextBoolean()) {
            DurableFiles.deleteTree(path);
        }
        for (var file : files.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue());
        }
        return List.of(path);
    }

    private List<Path> edit(Path path, Kind kind) throws IOException {
        if (Files.isDirectory(path) || Files.size(path) == 0) {
            return List.of();
        }
        var bytes = Files.readAllBytes(path);
        // Every format begins with a header, whose bytes matter most.
        int at = random.nextInt(random.nextInt(4) == 0 ? Math.min(24, bytes.length) : bytes.length);
        if (kind == Kind.FLIPPED) {
            bytes[at] ^= (byte) (1 << random.nextInt(8));
        } else {
            Arrays.fill(bytes, at, Math.min(bytes.length, at + (1 << random.nextInt(16))), (byte) 0);
        }
        return List.of(Files.write(path, kind == Kind.CUT ? Arrays.copyOf(bytes, at) : bytes));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<Path> list(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return List.of();
        }
        try (var paths = Files.walk(tree)) {
            return paths.sorted().toList();
        }
    }
}
