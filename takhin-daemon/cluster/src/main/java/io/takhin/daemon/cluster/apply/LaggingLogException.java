package io.takhin.daemon.cluster.apply;

import java.io.IOException;

/**
 * Thrown if a log ends before the end offset in its partition's state. That is normal on a node that lags behind a
 * handover.
 */
final class LaggingLogException extends IOException {

    private static final long serialVersionUID = 1;

    LaggingLogException(long endOffset, long expectedEndOffset) {
        super("its records from offset " + endOffset + " to " + expectedEndOffset + " are not on this node yet");
    }
}
