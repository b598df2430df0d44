package io.takhin.cli.security;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.terminal.SecretPrompt;
import io.takhin.cli.terminal.TerminalLease;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Reads passwords from a file or a prompt, never from an argument, which is visible to other users of the machine. */
public final class Secrets {

    static final Option<Optional<String>> PASSWORD_FILE = Option.value(
            "--password-file", "FILE", "read the password from a file, or from standard input (-)", Values::text);

    static final Option<Optional<String>> CURRENT_PASSWORD_FILE = Option.value(
            "--current-password-file", "FILE", "read the current password of your own user from a file", Values::text);

    private static final int BYTES_MAX = 4096;

    private static final Set<PosixFilePermission> OTHERS =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

    private Secrets() {}

    /** Reads the password from the option's file, without the line end, or from a prompt, twice if it is new. */
    static String password(Invocation invocation, Supplier<TerminalLease> terminals, boolean isNew)
            throws IOException, InterruptedException {
        var file = invocation.get(PASSWORD_FILE);
        if (file.isPresent()) {
            return file.get().equals("-") ? line(invocation.console().in()) : read(Path.of(file.get()));
        }
        if (!invocation.console().canAsk()) {
            throw TakhinException.of(ErrorCode.USAGE, "can't ask for a password: not a terminal")
                    .withHint("pass a file with " + PASSWORD_FILE.name());
        }
        var password = SecretPrompt.read(terminals, "Password: ");
        if (isNew && !SecretPrompt.read(terminals, "Again: ").equals(password)) {
            throw TakhinException.of(ErrorCode.USAGE, "the passwords do not match; nothing was changed");
        }
        return password;
    }

    /** The current password, if the option names a file with it. */
    static Optional<String> currentPassword(Invocation invocation) throws IOException {
        var file = invocation.get(CURRENT_PASSWORD_FILE);
        return file.isPresent() ? Optional.of(read(Path.of(file.get()))) : Optional.empty();
    }

    static String askCurrentPassword(Supplier<TerminalLease> terminals) throws IOException, InterruptedException {
        return SecretPrompt.read(terminals, "Current password: ");
    }

    /**
     * The password in the first line of a file.
     *
     * @throws TakhinException with USAGE if there is none, with REFUSED if others can read the file
     */
    public static String read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw TakhinException.of(ErrorCode.USAGE, "no such file: " + file);
        }
        if (Files.isRegularFile(file)
                && Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS::contains)) {
            throw TakhinException.of(ErrorCode.REFUSED, file + " contains a secret but is accessible to other users")
                    .withHint("chmod 600 " + file);
        }
        try (var in = Files.newInputStream(file)) {
            return line(in);
        }
    }

    private static String line(InputStream in) throws IOException {
        var bytes = in.readNBytes(BYTES_MAX);
        return new String(bytes, StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElseThrow(() -> TakhinException.of(ErrorCode.USAGE, "no password given"));
    }
}
