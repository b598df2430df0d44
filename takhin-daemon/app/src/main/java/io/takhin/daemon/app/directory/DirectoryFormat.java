package io.takhin.daemon.app.directory;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.FormatRange;
import io.takhin.common.file.FormatRange.Header;
import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The version of all formats in a data directory, including its Raft log in {@code raft.dir}. It is stored in
 * {@code format.json} before any data, so data without that file has format 0.
 */
public final class DirectoryFormat {

    /** The version that this build gives a new directory. */
    static final int VERSION = 13;

    /** The versions that this build reads, beginning with that of the first release. */
    private static final FormatRange READABLE = new FormatRange(13, VERSION);

    private static final String GUIDE = "docs/guides/earlier-builds.md";

    private static final String BY_MIRROR =
            "start a new cluster with this release and run \"takhin mirror create old --from HOST:PORT\"";

    /** Every build whose directories have a version writes backups that this build reads. */
    private static final String BY_BACKUP = "start the old build again and run its \"takhin backup create old.zip\","
            + " then this release's \"takhin backup restore old.zip --data-dir DIRECTORY --id 1 --raft HOST:PORT\"";

    static final String FILE = "format.json";

    /** The files and directories that show that a node has used a directory. */
    private static final List<String> DATA = List.of(
            "node.json", "meta", "logs", "raft", "restore.json", "removed.json", "tls/node.pem", "tls/identity.json");

    /** The file as formats 1 and 2 had it, and as an operator writes it after both copies were lost. */
    private static final Pattern PLAIN = Pattern.compile("\\{\"version\":(\\d{1,9})}\\s*");

    private static final Header NONE = new Header(0, null);

    /** What this build writes. Of the file of another release, only the {@link Header} counts. */
    private record Content(int version) {}

    private DirectoryFormat() {}

    /**
     * Checks that a directory has no data in a format that this build can't read, and no logs of another directory.
     * Writes nothing, and needs no lock.
     *
     * @throws TakhinException with REFUSED if the directory has such data or such logs
     */
    static void require(Path directory) throws IOException {
        require(directory, READABLE);
    }

    /** The same for a build that reads these versions. */
    static void require(Path directory, FormatRange readable) throws IOException {
        // Looks for data before reading the version, because another process may be writing the version and then the
        // first data.
        var data = data(directory);
        var found = header(directory);
        var subject = "data directory " + directory;
        if (found.version() > readable.newest()) {
            throw TakhinException.of(ErrorCode.REFUSED, subject + " " + readable.needs(found));
        }
        // Only now, because a later format may have other stamps.
        new LogsStamp(directory).requireOwner();
        if (data.isEmpty() || readable.contains(found.version())) {
            return;
        }
        if (found.version() > 0) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            subject + " was written by an earlier build of takhin (format " + found.version()
                                    + "; this release reads formats from " + readable.oldest() + " on)")
                    .withHint("move its data to a new directory: " + BY_BACKUP + ". Or, while the old build keeps"
                            + " serving, " + BY_MIRROR + ". See " + GUIDE);
        }
        if (data.equals(List.of("logs"))) {
            throw TakhinException.of(
                    ErrorCode.REFUSED,
                    subject
                            + " has only partition logs, which a node can't use alone: put its other files back. If"
                            + " they are lost, move everything in logs, including hidden files, to another directory,"
                            + " and read the records from there with takhin node restore-topic");
        }
        throw TakhinException.of(
                        ErrorCode.REFUSED,
                        subject + " has data but no version in " + FILE + ": only if this release wrote it, write"
                                + " {\"version\":" + readable.newest() + "} to that file")
                .withHint("the earliest builds of takhin wrote no version, and their backups can't be restored. While"
                        + " such a build serves this directory, " + BY_MIRROR + ". See " + GUIDE);
    }

    /** Like {@link #require}, but accepts a directory without a version, such as a part of a data directory. */
    public static void refuseOther(Path directory) throws IOException {
        if (header(directory).version() != 0) {
            require(directory);
        }
    }

    /**
     * Stores a version in a directory that has passed {@link #require}. A version that this build reads is kept, so
     * that the node can go back to the release that wrote it. Durable on return.
     */
    public static void mark(Path directory) throws IOException {
        mark(directory, READABLE);
    }

    /** The same for a build that reads these versions. */
    static void mark(Path directory, FormatRange readable) throws IOException {
        if (!readable.contains(verified(directory).version())) {
            int plain = header(directory).version();
            new StateFile<>(directory.resolve(FILE), Content.class)
                    .write(new Content(readable.contains(plain) ? plain : readable.newest()));
        }
    }

    private static Header header(Path directory) throws IOException {
        var header = verified(directory);
        var file = directory.resolve(FILE);
        if (header.version() != 0 || !Files.isRegularFile(file)) {
            return header;
        }
        var plain = PLAIN.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        return plain.matches() ? new Header(Integer.parseInt(plain.group(1)), null) : NONE;
    }

    /** The content of an intact copy, {@link #NONE} without one. */
    private static Header verified(Path directory) throws IOException {
        try {
            return new StateFile<>(directory.resolve(FILE), Header.class)
                    .readPart()
                    .orElse(NONE);
        } catch (DamagedFileException e) {
            return NONE;
        }
    }

    /** Those of {@link #DATA} that a directory has. */
    private static List<String> data(Path directory) throws IOException {
        var found = new ArrayList<String>();
        for (var name : DATA) {
            var path = directory.resolve(name);
            if (Files.isDirectory(path) ? !isEmpty(path) : Files.exists(path)) {
                found.add(name);
            }
        }
        return found;
    }

    /** Whether a directory counts as empty. An operator may have prepared it, for instance as a mount point. */
    private static boolean isEmpty(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.allMatch(DataDirectory::isPermanent);
        }
    }
}
