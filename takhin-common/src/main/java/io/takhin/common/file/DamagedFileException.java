package io.takhin.common.file;

import java.io.IOException;
import java.nio.file.Path;

/** No copy of a {@link StateFile} is intact. The message names the file. */
public final class DamagedFileException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its message is the file's path followed by {@code problem}, such as "is missing". */
    public DamagedFileException(Path file, String problem) {
        super(file + " " + problem);
    }
}
