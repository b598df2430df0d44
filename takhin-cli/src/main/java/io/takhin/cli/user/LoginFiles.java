package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.FormatRange;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The stored logins of a user: one JSON file for each cluster in {@code ~/.config/takhin/logins}, mode 0600. */
public record LoginFiles(UserDirectories directories) {

    /** The version of the files' format that this build writes. */
    public static final int VERSION = 1;

    private static final FormatRange READABLE = new FormatRange(1, VERSION);

    private static final String SUFFIX = ".json";

    /**
     * The login for one cluster.
     *
     * @param version {@link #VERSION}
     * @param addresses the admin addresses at which commands have found the cluster
     * @param tokenId the id by which the token is revoked
     */
    public record Entry(
            int version, String clusterId, List<String> addresses, String user, String tokenId, SavedLogin login) {

        /** The same login with other addresses. */
        public Entry at(List<String> others) {
            return new Entry(version, clusterId, others, user, tokenId, login);
        }
    }

    /**
     * All logins.
     *
     * @throws TakhinException with USAGE if a file can't be read, or is of a newer release
     */
    public List<Entry> read() {
        var directory = directories.config().map(config -> config.resolve("logins"));
        if (directory.isEmpty() || !Files.isDirectory(directory.get())) {
            return List.of();
        }
        try (var files = Files.list(directory.get())) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .map(LoginFiles::read)
                    .toList();
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + directory.get() + ": " + FileErrors.reason(e), e);
        }
    }

    private static Entry read(Path file) {
        try {
            var json = Files.readAllBytes(file);
            var header = RecordJson.read(json, FormatRange.Header.class, RecordJson.Unknown.IGNORE);
            if (header.version() > VERSION) {
                throw newer(file, READABLE.needs(header));
            }
            if (!READABLE.contains(header.version())) {
                throw new IOException("unsupported version " + header.version());
            }
            var entry = RecordJson.read(json, Entry.class, RecordJson.Unknown.IGNORE);
            if (hasUnknownMembers(header.withoutRelease(json))) {
                // Commands rewrite the file when they learn an address, which would drop those members.
                throw newer(file, "has members that only a newer release of takhin knows");
            }
            return entry;
        } catch (IOException | JsonFormatException e) {
            // The parser's message could quote the token.
            var reason = e instanceof IOException failure ? FileErrors.reason(failure) : "it is damaged";
            throw TakhinException.of(ErrorCode.USAGE, "can't read the login in " + file + ": " + reason)
                    .withHint("delete the file, and log in again");
        }
    }

    private static boolean hasUnknownMembers(byte[] validJson) {
        try {
            var _ = RecordJson.read(validJson, Entry.class, RecordJson.Unknown.REFUSE);
            return false;
        } catch (JsonFormatException e) {
            return true;
        }
    }

    private static TakhinException newer(Path file, String reason) {
        return TakhinException.of(ErrorCode.USAGE, "the login in " + file + " " + reason)
                .withHint("use that release, or give this one its own logins with XDG_CONFIG_HOME");
    }

    /**
     * Stores the login of a cluster. Its addresses no longer belong to other clusters.
     *
     * @throws TakhinException with STORAGE if a file can't be written, with USAGE without a home directory
     */
    public void write(Entry entry) {
        for (var other : read()) {
            var remaining = other.addresses.stream()
                    .filter(address -> !entry.addresses.contains(address))
                    .toList();
            if (!other.clusterId.equals(entry.clusterId) && !remaining.equals(other.addresses)) {
                replace(other.at(remaining));
            }
        }
        replace(entry);
    }

    private void replace(Entry entry) {
        var file = file(entry);
        try {
            PrivateFiles.replace(file, new String(RecordJson.toBytes(entry), StandardCharsets.UTF_8) + "\n");
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write " + file + ": " + FileErrors.reason(e), e);
        }
    }

    /** Deletes the login of a cluster. */
    public void delete(Entry entry) throws IOException {
        Files.deleteIfExists(file(entry));
    }

    /** The id comes from the server, so it is encoded before it becomes a file name. */
    private Path file(Entry entry) {
        return directories
                .config()
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.USAGE,
                        "logins need a home directory: set HOME or XDG_CONFIG_HOME to an absolute path"))
                .resolve("logins")
                .resolve(URLEncoder.encode(entry.clusterId, StandardCharsets.UTF_8) + SUFFIX);
    }
}
