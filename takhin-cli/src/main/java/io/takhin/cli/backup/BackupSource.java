package io.takhin.cli.backup;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.console.LibraryLogs;
import io.takhin.cli.output.Text;
import io.takhin.cli.security.Secrets;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Function;

/**
 * The backup that a command reads, and the time of the wanted state.
 *
 * @param backup the backup of one cluster in it
 * @param secret the key, if the backup is encrypted
 */
public record BackupSource(ObjectStore store, BackupStore backup, Optional<BackupSecret> secret)
        implements AutoCloseable {

    /** The URL of the backup. */
    public static final Argument<String> URL = Argument.one(
            "URL",
            "the backup: s3://BUCKET/PREFIX or file:///DIRECTORY, as in backup.url",
            Completes.NOTHING,
            Values::text);

    /** Which cluster. */
    public static final Option<Optional<String>> CLUSTER = Option.value(
            "--cluster", "ID", "the cluster that was backed up, if there are several at the URL", Values::text);

    /** The key. */
    public static final Option<Optional<Path>> KEY_FILE =
            Option.value("--key-file", "FILE", "the key of an encrypted backup, as in backup.keyFile", Path::of);

    /** The time. */
    public static final Option<Optional<Function<InstantSource, Long>>> TO = Option.value(
            "--to",
            "TIME",
            "the time of the state, e.g. 2026-12-21T14:00:00Z or -5m (default: the newest)",
            Values::time);

    /** Nodes store their records at the same interval, but not at the same time. */
    private static final long USUAL_DIFFERENCE_MS = 2 * 60_000L;

    /** The key, if the options name one. */
    static Optional<BackupSecret> secret(Invocation invocation) throws IOException {
        var file = invocation.get(KEY_FILE);
        return file.isPresent() ? Optional.of(BackupSecret.of(Secrets.read(file.get()))) : Optional.empty();
    }

    /** Opens the store that the URL names. */
    static ObjectStore store(Invocation invocation) {
        LibraryLogs.disable();
        return ObjectStores.open(invocation.get(URL));
    }

    /** Opens the backup that the options name. */
    public static BackupSource open(Invocation invocation) throws IOException {
        var secret = secret(invocation);
        var store = store(invocation);
        try {
            return new BackupSource(store, BackupStore.of(store, invocation.get(CLUSTER), secret), secret);
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /**
     * The state to restore.
     *
     * @param timeMs its time, in ms since the epoch
     * @param metadata the metadata at the time
     */
    public record State(long timeMs, BackupMetadata metadata) {}

    /**
     * The state at the time that the options name, or the newest one.
     *
     * @throws TakhinException with NOT_FOUND if there is none at that time
     */
    public State state(Invocation invocation) throws IOException {
        var progress = backup.progress();
        var newest = BackupStore.newest(progress);
        var wanted =
                invocation.get(TO).map(time -> time.apply(invocation.console().clock()));
        if (wanted.isEmpty() && newest.isEmpty()) {
            throw TakhinException.of(
                    ErrorCode.NOT_FOUND, "the first copy is not complete; restore what there is with --to TIME");
        }
        // Some nodes may have stored their partitions before another one stored the first metadata.
        long firstMs = backup.metadataTimes().stream().findFirst().orElse(0L);
        long timeMs = wanted.orElseGet(() -> Math.max(firstMs, newest.orElseThrow()));
        if (timeMs > newest.orElse(0L)) {
            invocation.note("not everything is stored until then: the newest complete state is that of "
                    + newest.map(Text::time).orElse("no time yet"));
        }
        progress.forEach(
                (node, untilMs) -> note(invocation, node, untilMs, timeMs, Collections.max(progress.values())));
        return new State(timeMs, backup.metadata(timeMs));
    }

    /** Whether a node was down or could not store its records can't be seen in the backup. */
    private static void note(Invocation invocation, int node, long untilMs, long timeMs, long newestMs) {
        if (newestMs - untilMs > USUAL_DIFFERENCE_MS) {
            invocation.note("node " + node + " has stored nothing since " + Text.time(untilMs)
                    + (untilMs < timeMs
                            ? ": if it was not down, later records of its partitions are missing"
                            : ": if it was down, --to " + Text.time(newestMs) + " restores more"));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
