package io.takhin.common.file;

import java.nio.file.Path;

/** The content of a {@link StateFile} of which only the existence counts, so that damage can't clear it. */
public record Marker() {

    /** The marker file with this path. */
    public static StateFile<Marker> at(Path path) {
        return new StateFile<>(path, Marker.class);
    }
}
