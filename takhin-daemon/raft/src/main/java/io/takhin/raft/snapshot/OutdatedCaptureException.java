package io.takhin.raft.snapshot;

import java.io.IOException;

/** A captured state no longer describes the files that it refers to. A later capture can become a snapshot. */
public final class OutdatedCaptureException extends IOException {

    private static final long serialVersionUID = 1;

    public OutdatedCaptureException(String message) {
        super(message);
    }
}
