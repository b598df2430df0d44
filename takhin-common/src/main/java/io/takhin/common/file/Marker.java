package io.takhin.common.file;

import java.nio.file.Path;

/**
 * The empty content of a marker file. Only the existence of this {@link StateFile} counts, so damage can't clear the
 * marker.
 */
public record Marker() {

    /** The marker file with this path. */
    public static StateFile<Marker> at(Path path) {
        return new StateFile<>(path, Marker.class);
    }
}
