package io.takhin.raft.snapshot;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.StateFile;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot files of one Raft group, named {@code <term>_<index>}. Each snapshot is stored twice, because the log
 * before it is purged and a sole voter has no peer to copy it from. Once there are three files, the next one overwrites
 * the oldest: its blocks stay allocated, so that a snapshot can be written while the disk is full. Not thread-safe.
 */
public final class SnapshotDirectory implements SnapshotStore {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d{1,18})(\\.copy)?");
    private static final String NEXT = "next.tmp";
    private static final int FILES = 3;

    private final Path directory;
    private final int groupId;

    /**
     * Uses a directory, which may not exist yet.
     *
     * @param groupId tells its files from those of other Raft groups and clusters, which count as damaged
     */
    public SnapshotDirectory(Path directory, int groupId) {
        this.directory = directory;
        this.groupId = groupId;
    }

    @Override
    public Optional<Snapshot> newest() throws IOException {
        for (var file : files()) {
            var bytes = DurableFiles.read(file);
            try {
                var snapshot = Snapshot.read(bytes, groupId);
                if (snapshot.at().index() != index(file)) {
                    throw new IOException("it has the content of another snapshot");
                }
                return Optional.of(snapshot);
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("problem", e.getMessage())
                        .log("A snapshot is damaged; trying its copy or an older one");
            }
        }
        return Optional.empty();
    }

    @Override
    public void write(Snapshot snapshot) throws IOException {
        DurableFiles.createDirectories(directory);
        var bytes = snapshot.toBytes(groupId);
        write(file(snapshot.at()), bytes);
        write(copy(snapshot.at()), bytes);
    }

    @Override
    public Optional<Path> repair(Snapshot snapshot) throws IOException {
        DurableFiles.createDirectories(directory);
        var bytes = snapshot.toBytes(groupId);
        Optional<Path> damaged = Optional.empty();
        for (var file : List.of(file(snapshot.at()), copy(snapshot.at()))) {

            if (!Files.exists(file)) {
                // A missing file is not damage: a crash between the two writes also leaves one file missing.
                write(file, bytes);
            } else if (!Arrays.equals(bytes, DurableFiles.read(file))) {
                damaged = Optional.of(file);
                DurableFiles.replace(file, bytes);
            }
        }
        return damaged;
    }

    private void write(Path file, byte[] bytes) throws IOException {
        var next = directory.resolve(NEXT);
        var all = files();
        if (all.size() >= FILES && index(all.getLast()) != index(file) && !Files.exists(next)) {
            Files.move(all.getLast(), next);
        }
        try (var channel = FileChannel.open(next, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(channel, ByteBuffer.wrap(bytes));
            channel.truncate(channel.position());
            channel.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.syncDirectory(directory);
    }

    @Override
    public long writtenMs(LogPosition at) throws IOException {
        return Files.getLastModifiedTime(Files.exists(file(at)) ? file(at) : copy(at))
                .toMillis();
    }

    private Path file(LogPosition at) {
        return directory.resolve(at.term() + "_" + at.index());
    }

    private Path copy(LogPosition at) {
        return Path.of(file(at) + StateFile.COPY_SUFFIX);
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
        return Long.parseLong(name.substring(name.indexOf('_') + 1).replace(StateFile.COPY_SUFFIX, ""));
    }
}
