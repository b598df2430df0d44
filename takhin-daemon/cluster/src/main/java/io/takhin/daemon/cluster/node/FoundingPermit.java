package io.takhin.daemon.cluster.node;

import io.takhin.common.file.Marker;
import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/**
 * Whether the node of a data directory that belongs to no cluster may found one. The permit is a file in that
 * directory, so it is lost with the disk, while the configuration is not.
 *
 * <pre>
 * may-found   written by takhin init, or by the first installation of a package
 * await-init  the node is known to have had a cluster, so it needs the permit whatever its configuration says
 * </pre>
 *
 * <p>Only the existence of the files counts. Changes survive a power loss on return.
 */
public record FoundingPermit(Path directory) {

    private static final String GRANTED = "may-found";
    private static final String REQUIRED = "await-init";

    /** The names of the files. A directory with them still counts as empty. */
    public static final Set<String> FILES = Set.of(GRANTED, REQUIRED);

    /** Whether the node may found a cluster now, with this value of {@code raft.awaitInit}. */
    public boolean allows(boolean awaitInit) {
        return file(GRANTED).exists() || !(awaitInit || file(REQUIRED).exists());
    }

    /** Allows one founding. Needs no lock on the directory. */
    public void grant() throws IOException {
        file(GRANTED).write(new Marker());
    }

    /** Allows no founding before the next {@link #grant}. */
    public void withdraw() throws IOException {
        file(REQUIRED).write(new Marker());
        file(GRANTED).delete();
    }

    /** Deletes the files, once the directory belongs to a cluster. */
    public void clear() throws IOException {
        for (var name : FILES) {
            if (file(name).exists()) {
                file(name).delete();
            }
        }
    }

    private StateFile<Marker> file(String name) {
        return Marker.at(directory.resolve(name));
    }
}
