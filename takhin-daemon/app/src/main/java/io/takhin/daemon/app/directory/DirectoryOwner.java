package io.takhin.daemon.app.directory;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

/**
 * Checks that a command runs as the user that owns a data directory. The daemon could not read files that another user
 * creates there.
 */
public final class DirectoryOwner {

    private static final String ROOT = "root";

    private DirectoryOwner() {}

    /**
     * Requires that the daemon runs as this user, before anything is created in the directory. A missing directory is
     * accepted.
     *
     * @param command the command that changes the directory, for the hint
     * @throws TakhinException with REFUSED, also if the directory has another {@link DirectoryFormat}
     */
    public static void require(Path data, String command) throws IOException {
        if (!Files.isDirectory(data)) {
            return;
        }
        var user = user(data);
        var lock = data.resolve(DataDirectory.LOCK);
        var owner = Files.getOwner(Files.exists(lock) ? lock : data);
        // A volume of Kubernetes belongs to root, and its group has access.
        if (!owner.equals(user) && !owner.getName().equals(ROOT)) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            data + " belongs to " + owner.getName() + ", and this is " + user.getName())
                    .withHint("run the command as that user: sudo -u " + owner.getName() + " takhin " + command);
        }
    }

    /**
     * The user that owns new files in the directory. A probe file determines it, because network file systems can map
     * users.
     */
    private static UserPrincipal user(Path data) throws IOException {
        Path probe;
        try {
            // Not even the probe file may be written to a directory of another format.
            DirectoryFormat.require(data);
            probe = Files.createTempFile(data, "owner-", "");
        } catch (AccessDeniedException e) {
            probe = Files.createTempFile("takhin-", "");
        }
        var user = Files.getOwner(probe);
        Files.delete(probe);
        return user;
    }
}
