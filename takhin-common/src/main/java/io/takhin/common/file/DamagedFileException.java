package io.takhin.common.file;

import java.io.IOException;
import java.nio.file.Path;

/** No copy of a {@link StateFile} is intact. The message names the file. */
public final class DamagedFileException extends IOException {

    private static final long serialVersionUID = 1L;

    /** A problem that completes the sentence which begins with the file's path, such as "is missing". */
    public DamagedFileException(Path file, String problem) {
        super(file + " " + problem);
    }
}
