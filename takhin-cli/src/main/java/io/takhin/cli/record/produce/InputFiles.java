package io.takhin.cli.record.produce;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads files one after another. */
final class InputFiles {

    private final InputStream standardIn;
    private final List<Path> files;
    private final InputReader reader;

    /** Reads files in order, or standard input if there are none; "-" is standard input as well. */
    InputFiles(InputStream standardIn, List<Path> files, InputReader reader) {
        this.standardIn = standardIn;
        this.files = files.isEmpty() ? List.of(Path.of("-")) : files;
        this.reader = reader;
    }

    /** Size of all inputs in bytes, 0 if unknown. */
    long bytesTotal() {
        try {
            long bytes = 0;
            for (var file : files) {
                long size = isStandardIn(file)
                        ? standardIn instanceof FileInputStream in
                                ? in.getChannel().size()
                                : 0
                        : Files.size(file);
                if (size <= 0) {
                    return 0;
                }
                bytes += size;
            }
            return bytes;
        } catch (IOException e) {
            return 0; // needed only for the progress bar; reading will report the error
        }
    }

    /** Reads all of them to their ends. */
    void readAll() throws InterruptedException {
        for (var file : files) {
            if (isStandardIn(file)) {
                reader.readAll(standardIn);
            } else {
                readFile(file);
            }
        }
    }

    private void readFile(Path file) throws InterruptedException {
        try (var in = Files.newInputStream(file)) {
            reader.readAll(in);
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + file + ": " + FileErrors.reason(e), e);
        }
    }

    private static boolean isStandardIn(Path file) {
        return file.toString().equals("-");
    }
}
