package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The stored login for a cluster, in a file that only its owner can read: the token on the first line, then the
 * certificate authority.
 *
 * @param token the token, empty to connect without a login
 * @param authority the certificate authority in PEM, empty for plain connections
 */
public record SavedLogin(String token, String authority) {

    /** No stored login. */
    public static final SavedLogin NONE = new SavedLogin("", "");

    /** The login for the selected cluster; environment variables override the file. */
    public static SavedLogin of(Target target) {
        var env = target.directories().env();
        var kept = file(target).map(SavedLogin::read).orElse(NONE);
        return new SavedLogin(
                named(env.getOrDefault("TAKHIN_TOKEN_FILE", ""))
                        .map(String::strip)
                        .orElse(kept.token),
                named(env.getOrDefault("TAKHIN_CA_FILE", "")).orElse(kept.authority));
    }

    /**
     * Stores the login for that cluster.
     *
     * @throws TakhinException with STORAGE if the file can't be written, with USAGE without a home directory
     */
    public void write(Target target) {
        var file = file(target)
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.USAGE,
                        "logins need a home directory: set HOME or XDG_CONFIG_HOME to an absolute path"));
        try {
            PrivateFiles.replace(file, token + "\n" + authority);
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write " + file + ": " + FileErrors.reason(e), e);
        }
    }

    private static Optional<Path> file(Target target) {
        // The name of a context is a valid file name; addresses have to be converted.
        var name = new StringBuilder(target.clusterName());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c >= 0x80 || (!Character.isLetterOrDigit(c) && ".,-".indexOf(c) < 0)) {
                name.setCharAt(i, '_');
            }
        }
        return target.directories()
                .config()
                .map(directory -> directory.resolve("logins").resolve(name.toString()));
    }

    private static SavedLogin read(Path file) {
        try {
            var text = Files.readString(file);
            int end = text.indexOf('\n');
            return end < 0 ? new SavedLogin(text, "") : new SavedLogin(text.substring(0, end), text.substring(end + 1));
        } catch (NoSuchFileException e) {
            return NONE;
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    private static Optional<String> named(String file) {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(Path.of(file)));
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static TakhinException unreadable(String file, IOException e) {
        return TakhinException.of(ErrorCode.USAGE, "can't read " + file + ": " + FileErrors.reason(e), e);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return token.isEmpty() ? "no login" : "a login";
    }
}
