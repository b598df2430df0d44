package io.takhin.daemon.storage.segment;

import io.takhin.common.error.FileErrors;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.OfflineCause;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A file of a segment can't be read, or differs from its description. */
public final class SegmentException extends DamagedLogException {

    private static final long serialVersionUID = 1L;

    private final long baseOffset;
    private final boolean ofIndex;

    private SegmentException(long baseOffset, boolean ofIndex, String message) {
        super(message);
        this.baseOffset = baseOffset;
        this.ofIndex = ofIndex;
    }

    /** Damage to the records; {@code problem} continues a sentence that begins with the file. */
    public static SegmentException of(long baseOffset, Path file, String problem) {
        return new SegmentException(baseOffset, false, file + " " + problem);
    }

    /**
     * Wraps a failure as damage to the records. A failure that says nothing about the file, such as too many open
     * files, is returned unchanged.
     */
    static IOException of(long baseOffset, Path file, IOException failure) {
        return OfflineCause.isOfProcess(failure) ? failure : of(baseOffset, file, problem(failure));
    }

    /** Wraps a failure as damage to an index, unless the failure says nothing about the file. */
    static IOException ofIndex(long baseOffset, Path file, IOException failure) {
        return OfflineCause.isOfProcess(failure)
                ? failure
                : new SegmentException(baseOffset, true, file + " " + problem(failure));
    }

    /** Describes a failure to read a file, as the rest of a sentence that begins with the file. */
    public static String problem(IOException failure) {
        return failure instanceof NoSuchFileException ? "is missing" : "can't be read: " + FileErrors.reason(failure);
    }

    /** The base offset of the segment. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Whether the file is an index, which can be rebuilt. */
    public boolean isOfIndex() {
        return ofIndex;
    }
}
