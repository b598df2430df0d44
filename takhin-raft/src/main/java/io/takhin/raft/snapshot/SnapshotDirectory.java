package io.takhin.raft.snapshot;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot files of one group, each named {@code <term>_<index>}. Once there are three, the next one overwrites the
 * oldest: its blocks stay allocated, so that a snapshot can be written while the disk is full. Not thread-safe.
 */
public final class SnapshotDirectory implements SnapshotStore {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d+)");
    private static final String NEXT = "next.tmp";
    private static final int FILES = 3;

    private final Path directory;

    /** Uses a directory, which may not exist yet. */
    public SnapshotDirectory(Path directory) {
        this.directory = directory;
    }

    @Override
    public Optional<Snapshot> newest() throws IOException {
        for (var file : files()) {
            try {
                return Optional.of(Snapshot.read(Files.readAllBytes(file)));
            } catch (IOException e) {
                LOG.atWarn().addKeyValue("file", file).setCause(e).log("A snapshot can't be read; trying an older one");
            }
        }
        return Optional.empty();
    }

    @Override
    public void write(Snapshot snapshot) throws IOException {
        DurableFiles.createDirectories(directory);
        var next = directory.resolve(NEXT);
        var all = files();
        if (all.size() >= FILES && !Files.exists(next)) {
            Files.move(all.getLast(), next);
        }
        try (var channel = FileChannel.open(next, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(channel, ByteBuffer.wrap(snapshot.toBytes()));
            channel.truncate(channel.position());
            channel.force(true);
        }
        Files.move(next, file(snapshot.at()), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.syncDirectory(directory);
    }

    @Override
    public long writtenMs(LogPosition at) throws IOException {
        return Files.getLastModifiedTime(file(at)).toMillis();
    }

    private Path file(LogPosition at) {
        return directory.resolve(at.term() + "_" + at.index());
    }

    /** All snapshot files, newest first. */
    private List<Path> files() throws IOException {
        var files = new ArrayList<Path>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory)) {
                for (var entry : entries) {
                    if (NAME.matcher(String.valueOf(entry.getFileName())).matches()) {
                        files.add(entry);
                    }
                }
            }
        }
        files.sort(Comparator.comparingLong(SnapshotDirectory::index).reversed());
        return files;
    }

    private static long index(Path file) {
        var name = String.valueOf(file.getFileName());
        return Long.parseLong(name.substring(name.indexOf('_') + 1));
    }
}
