import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites each jar in a directory: without the native libraries of other systems, with sorted entries that have the
 * same time, and uncompressed, because packages compress all jars together more effectively. The native libraries
 * for compression are also unpacked into the subdirectory {@code native}; otherwise they would unpack themselves into a
 * temporary directory, which a read-only file system doesn't have.
 *
 * <p>Run from source: {@code java Jars.java DIRECTORY ARCH EPOCH_SECONDS}, ARCH being x64 or arm64.
 */
final class Jars {

    private static final String MANIFEST = "META-INF/MANIFEST.MF";
    private static final List<String> NATIVE = List.of(".so", ".dll", ".dylib", ".jnilib", ".a");

    private static final List<String> UNPACKED = List.of("lz4-java-", "snappy-java-", "zstd-jni-");

    private final List<String> archNames;
    private final LocalDateTime time;

    private Jars(List<String> archNames, LocalDateTime time) {
        this.archNames = archNames;
        this.time = time;
    }

    /** One file or directory in a jar. */
    private record Part(String name, byte[] bytes) {}

    public static void main(String[] words) throws IOException {
        var archNames = switch (words[1]) {
            case "x64" -> List.of("x86_64", "amd64");
            case "arm64" -> List.of("aarch64", "aarch_64", "arm64");
            default -> throw new IllegalArgumentException("unknown processor " + words[1]);
        };
        var time = LocalDateTime.ofInstant(Instant.ofEpochSecond(Long.parseLong(words[2])), ZoneOffset.UTC);
        var jars = new Jars(archNames, time);
        try (var files = Files.list(Path.of(words[0]))) {
            for (var jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                jars.write(jar);
            }
        }
    }

    private void write(Path jar) throws IOException {
        var parts = parts(jar);
        var kept = parts.stream()
                .filter(part -> !isNative(part) || isOfThisSystem(part))
                .sorted(Comparator.comparing((Part part) -> !part.name().equals(MANIFEST))
                        .thenComparing(Part::name))
                .toList();
        boolean forLinux = parts.stream().anyMatch(part -> isNative(part) && isForLinux(part));
        if (forLinux && kept.stream().noneMatch(Jars::isNative)) {
            throw new IllegalStateException(jar + " has native libraries for Linux, but none of this processor's names "
                    + archNames + " is in them");
        }
        if (UNPACKED.stream().anyMatch(jar.getFileName().toString()::startsWith)) {
            unpack(jar, kept);
        }
        var bytes = new ByteArrayOutputStream();
        try (var out = new ZipOutputStream(bytes)) {
            out.setMethod(ZipOutputStream.STORED);
            for (var part : kept) {
                out.putNextEntry(entry(part));
                out.write(part.bytes());
                out.closeEntry();
            }
        }
        Files.write(jar, bytes.toByteArray());
    }

    private static void unpack(Path jar, List<Part> parts) throws IOException {
        var libraries = parts.stream()
                .filter(part -> isNative(part) && !lower(part).contains("musl"))
                .toList();
        if (libraries.size() != 1) {
            throw new IllegalStateException(jar + " has " + libraries.size() + " native libraries for this system");
        }
        var library = libraries.getFirst();
        var directory = Files.createDirectories(jar.resolveSibling("native"));
        // The launcher names the files, so they don't contain a version.
        var name = Path.of(library.name()).getFileName().toString().replaceFirst("-[0-9][0-9.-]*\\.so$", ".so");
        Files.write(directory.resolve(name), library.bytes());
    }

    private static List<Part> parts(Path jar) throws IOException {
        var parts = new ArrayList<Part>();
        try (var in = new ZipInputStream(new ByteArrayInputStream(Files.readAllBytes(jar)))) {
            for (var entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                parts.add(new Part(entry.getName(), in.readAllBytes()));
            }
        }
        return parts;
    }

    private ZipEntry entry(Part part) {
        var crc = new CRC32();
        crc.update(part.bytes());
        var entry = new ZipEntry(part.name());
        entry.setTimeLocal(time);
        entry.setSize(part.bytes().length);
        entry.setCrc(crc.getValue());
        return entry;
    }

    private static boolean isNative(Part part) {
        return NATIVE.stream().anyMatch(part.name()::endsWith);
    }

    private boolean isOfThisSystem(Part part) {
        return isForLinux(part) && archNames.stream().anyMatch(lower(part)::contains);
    }

    /** epoll is Linux's. */
    private static boolean isForLinux(Part part) {
        var name = lower(part);
        return (name.contains("linux") || name.contains("epoll")) && !name.contains("android");
    }

    private static String lower(Part part) {
        return part.name().toLowerCase(Locale.ROOT);
    }
}
