package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The operator's key for encrypted backups. Immutable. */
public final class BackupSecret {

    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 4;

    private final SecretKey key;
    private final String id;

    private BackupSecret(byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update("takhin backup key".getBytes(StandardCharsets.US_ASCII));
            this.id = HexFormat.of().formatHex(digest.digest(key), 0, ID_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /**
     * Reads a key of 64 hexadecimal digits, as from {@code openssl rand -hex 32}.
     *
     * @throws TakhinException with USAGE if it is another text
     */
    public static BackupSecret of(String text) {
        try {
            var key = HexFormat.of().parseHex(text.strip());
            if (key.length == KEY_BYTES) {
                return new BackupSecret(key);
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without the key.
        }
        throw TakhinException.of(
                ErrorCode.USAGE, "the key of the backup must have 64 hexadecimal digits: openssl rand -hex 32");
    }

    SecretKey key() {
        return key;
    }

    /** Eight hexadecimal digits that identify the key without revealing it. */
    public String id() {
        return id;
    }
}
