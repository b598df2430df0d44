package io.takhin.daemon.metadata;

import io.takhin.common.file.Checksums;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.security.SecurityState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Confirms that the map was closed cleanly, and describes its contents. Written last when the store is closed and
 * deleted first when it is opened, so that it never exists beside an incomplete map.
 *
 * <pre>
 * line 1   this record as JSON
 * line 2   CRC-32C of line 1, 8 hex digits
 * </pre>
 *
 * @param index index of the last command in the map
 * @param nextProducerId the next producer id to allocate
 * @param control cluster-wide settings
 * @param security users, ACLs and tokens
 * @param file the map's file name
 * @param capacity number of entries for which the file was created
 * @param mapChecksum CRC-32C of the map's file
 * @param snapshot the checksum of the snapshot that the map is equal to, 0 for none
 */
record CleanMark(
        long index,
        String clusterId,
        int dataGroups,
        long nextProducerId,
        ClusterControl control,
        SecurityState security,
        String file,

        long capacity,
        long mapChecksum,
        int featureLevel,
        long snapshot) {

    private static final String NAME = "CLEAN";
    /** More than the maximum size of all users and ACLs. */
    private static final int BYTES_MAX = 64 << 20;

    static void delete(Path directory) throws IOException {
        DurableFiles.delete(directory.resolve(NAME));
    }

    void write(Path directory) throws IOException {
        var json = RecordJson.toBytes(this);
        var text = new String(json, StandardCharsets.UTF_8) + "\n" + checksum(json) + "\n";
        DurableFiles.replace(directory.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the mark; empty if it doesn't exist or is damaged. */
    static Optional<CleanMark> read(Path directory) throws IOException {
        var path = directory.resolve(NAME);
        if (!Files.isRegularFile(path) || Files.size(path) > BYTES_MAX) {
            return Optional.empty();
        }
        var lines = new String(Files.readAllBytes(path), StandardCharsets.UTF_8)
                .lines()
                .toList();
        if (lines.size() != 2) {
            return Optional.empty();
        }
        var json = lines.getFirst().getBytes(StandardCharsets.UTF_8);
        if (!checksum(json).equals(lines.getLast())) {
            return Optional.empty();
        }
        try {
            return Optional.of(RecordJson.read(json, CleanMark.class, RecordJson.Unknown.REFUSE));
        } catch (JsonFormatException e) {
            // Valid, but written by another version of takhin: the map is rebuilt.
            return Optional.empty();
        }
    }

    private static String checksum(byte[] bytes) {
        return HexFormat.of().toHexDigits(Checksums.crc32c(bytes));
    }
}
