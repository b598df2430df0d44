package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import java.io.IOException;

/**
 * Thrown if a log can't continue with another replica's batches, see {@link Expirations}. The log has to copy all
 * records of that replica.
 */
public final class MissedDeletionsException extends IOException {

    private static final long serialVersionUID = 1;

    public MissedDeletionsException() {
        super("its records are copied again, because it may have missed deletions that another node has compacted");
    }
}
