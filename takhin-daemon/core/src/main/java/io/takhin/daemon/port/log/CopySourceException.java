package io.takhin.daemon.port.log;

import java.io.IOException;

/** Another node can't provide the records of a copy. This node's disk has no problem, so another source may help. */
public class CopySourceException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what the source lacks. */
    public CopySourceException(String message) {
        super(message);
    }

    /** Creates an exception for a request to the source that has failed. */
    protected CopySourceException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
