package io.takhin.cli.snapshot;

import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.snapshot.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

@Doc("A snapshot file.")
public record SnapshotFile(
        @Doc("The file; - for a pipe.") String file,
        @Doc("The cluster it was taken from.") String clusterId,
        @Doc("When it was taken, in ms since the epoch.") long createdAtMs,

        @Doc("Size of its record batches in bytes; -1 if the file was not read to its end.")
        long bytes,

        @Doc("Its partitions with their offsets.") List<SnapshotHeader.Range> partitions) {

    private static final Table<SnapshotHeader.Range> TABLE = new Table<SnapshotHeader.Range>()
            .left("TOPIC", SnapshotHeader.Range::topic)
            .right("PARTITION", SnapshotHeader.Range::partition)
            .right("START", SnapshotHeader.Range::start)
            .right("END", SnapshotHeader.Range::end);

    /** The view of {@code snapshot inspect} and {@code save}. */
    public static final View<SnapshotFile> VIEW = new View<>(
            SnapshotFile::partitions,
            snapshot -> List.of(snapshot.file()),
            (snapshot, wide) -> List.<Block>of(TABLE.grid(snapshot.partitions(), wide)));

    /** The view of {@code snapshot verify}, for a file without damage. */
    static final View<SnapshotFile> VERIFIED = new View<>(
            SnapshotFile::partitions,
            snapshot -> List.of(snapshot.file()),
            (snapshot, wide) -> List.of(
                    TABLE.grid(snapshot.partitions(), wide),
                    new Block.Line("intact: all checksums of " + snapshot.file() + " match ("
                            + Text.count(snapshot.partitions().size(), "partition") + ", "
                            + Text.decimalBytes(snapshot.bytes()) + " of records)")));

    /** Creates the description from a header. */
    static SnapshotFile of(String file, SnapshotHeader header, long bytes) {
        return new SnapshotFile(file, header.clusterId(), header.createdAtMs(), bytes, header.ranges());
    }

    /**
     * Opens a snapshot, - for standard input.
     *
     * @throws TakhinException with NOT_FOUND if the file does not exist
     */
    public static InputStream open(String file, InputStream standardIn) throws IOException {
        if (file.equals("-")) {
            return standardIn;
        }
        try {
            var path = Path.of(file);
            return Files.isRegularFile(path) ? new DirectInput(path) : Files.newInputStream(path);
        } catch (NoSuchFileException e) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "no such file: " + file, e);
        }
    }
}
