package io.takhin.daemon.port.log;

import java.io.IOException;

/** The log on disk is damaged. */
public class DamagedLogException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The message names the file or partition and the problem. */
    public DamagedLogException(String message) {
        super(message);
    }

    /** A damaged log, with the exception that detected it. */
    public DamagedLogException(String message, Throwable cause) {
        super(message, cause);
    }
}
