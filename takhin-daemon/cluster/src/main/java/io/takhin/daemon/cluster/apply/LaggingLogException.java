package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.core.replica.LogOwner;
import java.io.IOException;

/** A log and the state of its partition are not in step. That is normal on a node that lags behind a handover. */
final class LaggingLogException extends IOException {

    private static final long serialVersionUID = 1;

    LaggingLogException(long endOffset, long expectedEndOffset) {
        super("its records from offset " + endOffset + " to " + expectedEndOffset + " are not on this node yet");
    }

    LaggingLogException(LogOwner later) {
        super("its log belongs to data-" + later.group()
                + ", whose replica on this node has not taken it over; if that lasts, stop the node and move"
                + " the log's directory away");
    }
}
