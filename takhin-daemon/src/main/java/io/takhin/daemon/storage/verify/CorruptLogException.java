package io.takhin.daemon.storage.verify;

import io.takhin.daemon.port.log.DamagedLogException;
import java.nio.file.Path;

/**
 * Data on disk differs from what was written. The message names the file, the position if useful, and the next step.
 */
public final class CorruptLogException extends DamagedLogException {

    private static final long serialVersionUID = 1L;

    public CorruptLogException(Path file, String problem) {
        super(file + " is damaged: " + problem);
    }

    /**
     * Damage for which the next step depends on whether there are other replicas.
     *
     * @param position the first damaged byte
     * @param offset the first damaged offset
     * @param problem what is wrong
     */
    public CorruptLogException(Path file, long position, long offset, String problem) {
        super(text(file, position, offset, problem));
    }

    private static String text(Path file, long position, long offset, String problem) {
        return file + " is damaged at byte " + position + ", from offset " + offset + " on: " + problem;
    }

    /**
     * Creates an error with a position.
     *
     * @param position the first damaged byte
     * @param offset the first damaged offset
     * @param problem what is wrong
     * @param next the next step for the operator
     */
    public CorruptLogException(Path file, long position, long offset, String problem, String next) {
        super(text(file, position, offset, problem), next);
    }
}
