package io.takhin.common.file;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small record that only this node knows, such as its identity or its vote. No peer can repair it, so it is stored
 * twice, in the file and in {@code FILE.copy} (Alagappan et al., FAST 2018, §3.3). Each copy is JSON:
 *
 * <pre>{"crc32c":"of FILE and all bytes that follow","sequence":N,"content":{...}}</pre>
 *
 * <p>The intact copy with the higher sequence number counts. The copies are overwritten one after the other, so a crash
 * leaves one intact, and a write needs no free space unless the record grows. Callers must not write concurrently.
 *
 * @param isOwn whether a record belongs in this file. A copy with a foreign record counts as damaged, as does a copy
 *     that was written under another file name. Null accepts all records
 * @param <T> the record
 */
public record StateFile<T extends Record>(
        Path path, Class<T> type, @Nullable Predicate<T> isOwn) {

    /** The suffix of the second copy. */
    public static final String COPY_SUFFIX = ".copy";

    private static final int BYTES_MAX = 4 << 20;

    private static final Pattern FORMAT = Pattern.compile(
            "\\{\"crc32c\":\"(\\p{XDigit}{8})\",(\"sequence\":(\\d{1,18}),\"content\":(.*)}\n)", Pattern.DOTALL);

    /** What one file holds; the sequence number is 0 if it is missing or damaged. */
    private record Copy(Path file, long sequence, String json) {}

    /** A state file that accepts every record, without an {@code isOwn} check. */
    public StateFile(Path path, Class<T> type) {
        this(path, type, null);
    }

    /** Whether there is a copy, intact or not. */
    public boolean exists() {
        return Files.exists(path) || Files.exists(copy());
    }

    /**
     * Reads the record without changing anything; empty if neither copy exists.
     *
     * @throws DamagedFileException if no copy is intact
     * @throws UnsupportedLevelException if a newer release has written a record that this one can't read whole
     */
    public Optional<T> read() throws IOException {
        return read(json -> RecordJson.readStored(json, type, path));
    }

    /**
     * Like {@link #read}, but ignores the members that the record lacks. It is for callers that need only a part of the
     * file, such as its version, and that do not write the record back.
     */
    public Optional<T> readPart() throws IOException {
        return read(this::part);
    }

    private T part(byte[] json) {
        return RecordJson.read(json, type, RecordJson.Unknown.IGNORE);
    }

    private Optional<T> read(Function<byte[], T> parser) throws IOException {
        if (!exists()) {
            return Optional.empty();
        }
        var newest = copies().getLast();
        if (newest.sequence == 0) {
            throw new DamagedFileException(path, "and its copy are damaged");
        }
        return Optional.of(parse(newest.json, parser));
    }

    private T parse(String json, Function<byte[], T> parser) throws DamagedFileException {
        try {
            return parser.apply(json.getBytes(StandardCharsets.UTF_8));
        } catch (JsonFormatException e) {
            var damaged = new DamagedFileException(path, "has unexpected content (" + e.getMessage() + ")");
            damaged.initCause(e);
            throw damaged;
        }
    }

    /** Replaces the record. Durable on return; after a failure it is the old or the new one. */
    public void write(T content) throws IOException {
        var copies = copies();
        var json = new String(RecordJson.toBytes(content), StandardCharsets.UTF_8);
        for (var copy : copies) {
            store(copy.file, copies.getLast().sequence + 1, json);
        }
    }

    /**
     * Rewrites a missing, damaged or outdated copy from the other one, and returns its path. The owner of the file
     * calls this at its start. Durable on return.
     */
    public Optional<Path> repair() throws IOException {
        var copies = copies();
        var newest = copies.getLast();
        if (copies.getFirst().sequence == newest.sequence) {
            return Optional.empty();
        }
        // The sync of the newest copy may have been interrupted, or may have failed.
        DurableFiles.rewrite(newest.file, 0, BYTES_MAX);
        store(copies.getFirst().file, newest.sequence, newest.json);
        return Optional.of(copies.getFirst().file);
    }

    /** Deletes both copies; durable on return. */
    public void delete() throws IOException {
        for (var copy : copies()) {
            DurableFiles.delete(copy.file);
        }
    }

    private Path copy() {
        return path.resolveSibling(path.getFileName() + COPY_SUFFIX);
    }

    /** Both copies; the one that counts is last. */
    private List<Copy> copies() throws IOException {
        return Stream.of(load(path), load(copy()))
                .sorted(Comparator.comparingLong(Copy::sequence))
                .toList();
    }

    private Copy load(Path file) throws IOException {
        if (Files.isRegularFile(file) && Files.size(file) <= BYTES_MAX) {
            var found = FORMAT.matcher(new String(DurableFiles.read(file), StandardCharsets.UTF_8));
            if (found.matches()
                    && found.group(1).equals(checksum(found.group(2)))
                    && (isOwn == null || isOwn.test(parse(found.group(4), this::part)))) {
                return new Copy(file, Long.parseLong(found.group(3)), found.group(4));
            }
        }
        return new Copy(file, 0, "");
    }

    private void store(Path file, long sequence, String json) throws IOException {
        var covered = "\"sequence\":" + sequence + ",\"content\":" + json + "}\n";
        var bytes = ("{\"crc32c\":\"" + checksum(covered) + "\"," + covered).getBytes(StandardCharsets.UTF_8);
        if (bytes.length > BYTES_MAX) {
            throw new IOException(file + " would have more than " + BYTES_MAX + " bytes");
        }
        if (!Files.exists(file)) {
            DurableFiles.replace(file, bytes);
            return;
        }
        // Not a channel, which an interrupt would close: Ratis interrupts threads that may be writing a vote.
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes);
            out.setLength(bytes.length);
            out.getFD().sync();
        }
    }

    private String checksum(String text) {
        var crc = new CRC32C();
        crc.update((path.getFileName() + text).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
