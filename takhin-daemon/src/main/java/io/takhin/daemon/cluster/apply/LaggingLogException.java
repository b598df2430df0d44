package io.takhin.daemon.cluster.apply;

import java.io.IOException;

/** A log ends before the state of its partition, as is usual on a node that lags behind a handover. */
final class LaggingLogException extends IOException {

    private static final long serialVersionUID = 1;

    LaggingLogException(long endOffset, long expectedEndOffset) {
        super("its records from offset " + endOffset + " to " + expectedEndOffset + " are not on this node yet");
    }
}
