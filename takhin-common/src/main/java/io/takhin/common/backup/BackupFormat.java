package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.file.FormatRange;
import io.takhin.common.file.FormatRange.Header;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;

/**
 * The versions of the format of backups. Every marker and manifest has one, and is converted to the newest when it is
 * read, so no other class knows earlier versions. The stored objects are never converted.
 */
public final class BackupFormat {

    /** The version that this build writes. */
    public static final int VERSION = 4;

    /** The versions that this build reads. */
    public static final FormatRange READABLE = new FormatRange(Format3.VERSION, VERSION);

    private BackupFormat() {}

    /**
     * Reads a marker whose checksum is valid. Those of format 3 lack only the recovery epoch, which is then 0.
     *
     * @throws TakhinException with REFUSED if its version is not {@link #READABLE}, or a newer release has added to it
     * @throws JsonFormatException if no release can have written it
     */
    static WriterMarker marker(FullCopy copy, byte[] json) {
        return whole(copy, header(copy, json), json, WriterMarker.class);
    }

    /** Reads a manifest, like {@link #marker}. */
    static Manifest manifest(FullCopy copy, byte[] json) {
        var header = header(copy, json);
        return header.version() == Format3.VERSION ? Format3.manifest(json) : whole(copy, header, json, Manifest.class);
    }

    /** Reads an object without a version of its own, like {@link #marker}. */
    static <R extends Record> R unversioned(FullCopy copy, byte[] json, Class<R> type) {
        return whole(copy, new Header(VERSION, null), json, type);
    }

    /** A restore would silently lack what a newer release has added, and an expiry could delete what that needs. */
    private static <R extends Record> R whole(FullCopy copy, Header header, byte[] json, Class<R> type) {
        try {
            return RecordJson.readStored(header.withoutRelease(json), type, "a part of it");
        } catch (UnsupportedLevelException e) {
            throw TakhinException.of(
                    ErrorCode.REFUSED,
                    subject(copy.clusterId()) + " needs " + header.neededRelease() + ": " + e.getMessage(),
                    e);
        }
    }

    private static String subject(String clusterId) {
        return "the backup of cluster " + clusterId;
    }

    private static Header header(FullCopy copy, byte[] json) {
        var header = RecordJson.read(json, Header.class, RecordJson.Unknown.IGNORE);
        if (READABLE.contains(header.version())) {
            return header;
        }
        var backup = subject(copy.clusterId());
        if (header.version() > VERSION) {
            throw TakhinException.of(ErrorCode.REFUSED, backup + " " + READABLE.needs(header));
        }
        throw TakhinException.of(
                        ErrorCode.REFUSED,
                        backup + " was written by an earlier build of takhin (format " + header.version()
                                + "; this release reads formats from " + READABLE.oldest() + " on)")
                .withHint("restore it with that build, and mirror the result: see docs/guides/earlier-builds.md");
    }

    /**
     * Checks that a cluster's backup has no writer of an earlier version. Writers must call this before they store or
     * delete anything: the build that wrote such a backup could read none of it once it has a marker of this version.
     *
     * @throws TakhinException with CONFLICT if it has one
     */
    public static void requireWritable(Catalog catalog) {
        for (var marker : catalog.markers().values()) {
            if (marker.version() != VERSION) {
                throw TakhinException.of(
                        ErrorCode.CONFLICT,
                        subject(catalog.clusterId()) + " was written by an earlier build of takhin"
                                + " (format " + marker.version() + "), and can be restored but not continued:"
                                + " choose another directory or prefix");
            }
        }
    }
}
