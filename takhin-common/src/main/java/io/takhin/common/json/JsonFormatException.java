package io.takhin.common.json;

/** Text that is not valid JSON, or does not match the requested type. */
public final class JsonFormatException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Reports a position and a problem.
     *
     * @param path the location, as {@code $.topics[2].name}
     */
    public JsonFormatException(String path, String problem) {
        super(path + ": " + problem);
    }

    /** Reports a position and a problem, with a cause. */
    public JsonFormatException(String path, String problem, Throwable cause) {
        super(path + ": " + problem, cause);
    }
}
