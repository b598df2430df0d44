package io.takhin.cli.console;

import io.takhin.common.error.SystemError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Standard output. Its failures have a type of their own, so that they are not taken for those of other files. */
public final class StandardOutput extends OutputStream {

    /** Writing to standard output failed. */
    public static final class FailedException extends IOException {

        private static final long serialVersionUID = 1;

        /** The JDK closes the stream to a process when that process exits. */
        private static final String ENDED_PROCESS = "Stream closed";

        private final boolean pipe;

        FailedException(IOException cause, boolean pipe) {
            super(cause.getMessage(), cause);
            this.pipe = pipe;
        }

        /** Whether the reader of a pipe has closed it, which is the only reason why writing to a pipe fails. */
        public boolean readerGone() {
            return pipe || ENDED_PROCESS.equals(getMessage()) || SystemError.BROKEN_PIPE.isReportedBy(this);
        }
    }

    private final OutputStream out;
    private final boolean ofProcess;

    /**
     * Writes to a stream.
     *
     * @param ofProcess whether it is file descriptor 1
     */
    public StandardOutput(OutputStream out, boolean ofProcess) {
        this.out = out;
        this.ofProcess = ofProcess;
    }

    @Override
    public void write(int b) throws IOException {
        try {
            out.write(b);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public void flush() throws IOException {
        try {
            out.flush();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Whether a stream leads to file descriptor 1. */
    static boolean isOfProcess(OutputStream stream) {
        return stream instanceof StandardOutput known && (known.ofProcess || isOfProcess(known.out));
    }

    /**
     * Wraps a failure unless it is wrapped already: nested command lines write through several instances of this class.
     */
    private FailedException failed(IOException e) {
        return e instanceof FailedException known ? known : new FailedException(e, ofProcess && isPipe());
    }

    /**
     * Whether standard output is a pipe. A broken pipe is recognised by the file type, because the error message
     * depends on the locale.
     */
    private static boolean isPipe() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().startsWith("pipe:");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
