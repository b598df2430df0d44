package io.takhin.daemon.security.oidc;

import io.takhin.common.file.StateFile;
import io.takhin.common.json.JsonFormatException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last keys that the provider has published, in a file, so that a node that starts while the provider is down
 * accepts its tokens. The file is only a cache: errors are logged, not thrown.
 */
record StoredKeys(Path file, String issuer) {

    private static final Logger LOG = LoggerFactory.getLogger(StoredKeys.class);
    private static final int VERSION = 1;

    /**
     * The content of the file.
     *
     * @param keys a JSON Web Key Set
     */
    public record Content(int version, String issuer, String keys) {}

    /** The stored keys; none if they are of another issuer. */
    KeySet read() {
        try {
            var content = new StateFile<>(file, Content.class).read().orElse(null);
            if (content != null && content.version == VERSION && content.issuer.equals(issuer)) {
                return KeySet.parse(content.keys);
            }
        } catch (IOException | JsonFormatException | IllegalArgumentException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("Could not read the stored keys of the identity provider");
        }
        return KeySet.NONE;
    }

    /** Replaces the stored keys; returns whether that has succeeded. */
    boolean write(KeySet keys) {
        try {
            new StateFile<>(file, Content.class).write(new Content(VERSION, issuer, keys.json()));
            return true;
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("Could not store the keys of the identity provider");
            return false;
        }
    }
}
