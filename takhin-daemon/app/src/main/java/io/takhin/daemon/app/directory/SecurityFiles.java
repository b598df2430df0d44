package io.takhin.daemon.app.directory;

import io.takhin.common.file.Marker;
import java.io.IOException;
import java.nio.file.Path;

/** The files of a data directory that authentication and authorization need before the metadata is open. */
public final class SecurityFiles {

    /** The name of the file with the last keys of the identity provider. */
    public static final String PROVIDER_KEYS = "oidc-keys.json";

    /** The name of the file that exists while permissions are enforced. */
    public static final String ENFORCED = "access-enforced";

    private SecurityFiles() {}

    /**
     * Stores in a data directory whether permissions are enforced, because the admin port answers before the metadata
     * is open at the next start.
     */
    public static void rememberEnforced(Path data, boolean isEnforced) throws IOException {
        var file = Marker.at(data.resolve(ENFORCED));
        if (!isEnforced) {
            file.delete();
        } else if (!file.exists()) {
            file.write(new Marker());
        }
    }
}
