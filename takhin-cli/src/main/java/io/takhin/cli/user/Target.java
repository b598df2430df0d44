package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the cluster that a command uses. Contexts are read on first use. If their file is damaged, only a command
 * that is given addresses has a cluster. Used by one thread.
 */
public final class Target {

    /**
     * Values of flags and variables.
     *
     * @param bootstrapFlag the value of {@code --bootstrap}
     * @param contextFlag the value of {@code --context}
     * @param bootstrapVariable the value of {@code TAKHIN_BOOTSTRAP}
     * @param contextVariable the value of {@code TAKHIN_CONTEXT}
     * @param bootstrapDefault the address without any setting
     */
    public record Settings(
            @Nullable String bootstrapFlag,
            @Nullable String contextFlag,
            @Nullable String bootstrapVariable,
            @Nullable String contextVariable,
            String bootstrapDefault) {}

    /**
     * The selected cluster.
     *
     * @param bootstrap its addresses, HOST:PORT separated by commas
     * @param context the context, if one applies
     * @param contextOrigin origin of its name, empty without a context
     */
    public record Resolved(
            String bootstrap,
            String bootstrapOrigin,
            @Nullable Context context,
            String contextOrigin) {

        /** Whether the addresses come from the context. */
        public boolean ofContext() {
            return context != null && bootstrapOrigin.startsWith("context ");
        }
    }

    private final Settings settings;
    private final UserDirectories directories;
    private @Nullable Resolved resolved;

    /** Combines flags and variables with the contexts in these directories. */
    public Target(Settings settings, UserDirectories directories) {
        this.settings = settings;
        this.directories = directories;
    }

    /** Values of flags and variables. */
    public Settings settings() {
        return settings;
    }

    public UserDirectories directories() {
        return directories;
    }

    /**
     * Flags override variables, which override the current context. The addresses of a context named by a flag override
     * variables. If both flags or both variables are given, the context's protection and login apply at the addresses.
     *
     * @throws TakhinException with USAGE if the context does not exist or the contexts can't be read
     */
    public Resolved resolve() {
        var known = resolved;
        if (known == null) {
            known = resolveNow();
            resolved = known;
        }
        return known;
    }

    /**
     * The name required to confirm changes, if the context is protected. Without a context, a protected one with any of
     * the same addresses counts.
     */
    public Optional<String> protectedName() {
        var context = resolve().context();
        return (context == null ? withSameAddress() : Stream.of(context))
                .filter(Context::isProtected)
                .map(Context::name)
                .findFirst();
    }

    private Stream<Context> withSameAddress() {
        var addresses = List.of(resolve().bootstrap().split(",", -1));
        try {
            return contexts().all().stream()
                    .filter(context ->
                            Stream.of(context.bootstrap().split(",", -1)).anyMatch(addresses::contains));
        } catch (TakhinException unreadable) {
            // Explicit addresses must keep working while the contexts file is unreadable.
            return Stream.empty();
        }
    }

    /** A single address of the same cluster, under the same context. */
    public Target at(String address) {
        var whole = resolve();
        var part = new Target(settings, directories);

        part.resolved = new Resolved(address, whole.bootstrapOrigin(), whole.context(), whole.contextOrigin());
        return part;
    }

    private Resolved resolveNow() {
        if (settings.bootstrapFlag() != null) {
            var named = settings.contextFlag() == null ? null : named(contexts(), settings.contextFlag());
            return new Resolved(settings.bootstrapFlag(), "--bootstrap", named, named == null ? "" : "--context");
        }
        if (settings.contextFlag() != null) {
            return of(named(contexts(), settings.contextFlag()), "--context");
        }
        if (settings.bootstrapVariable() != null) {
            var named = settings.contextVariable() == null ? null : named(contexts(), settings.contextVariable());
            return new Resolved(
                    settings.bootstrapVariable(), "TAKHIN_BOOTSTRAP", named, named == null ? "" : "TAKHIN_CONTEXT");
        }
        if (settings.contextVariable() != null) {
            return of(named(contexts(), settings.contextVariable()), "TAKHIN_CONTEXT");
        }
        var contexts = contexts();
        return contexts.current() == null
                ? new Resolved(settings.bootstrapDefault(), "default", null, "")
                : of(current(contexts, contexts.current()), "takhin context use");
    }

    private static Resolved of(Context context, String origin) {
        return new Resolved(context.bootstrap(), "context " + context.name(), context, origin);
    }

    private Contexts contexts() {
        return directories.config().isEmpty()
                ? Contexts.NONE
                : ContextFile.of(directories).read();
    }

    private static Context current(Contexts contexts, String name) {
        return contexts.find(name)
                .orElseThrow(
                        () -> TakhinException.of(ErrorCode.USAGE, "the current context \"" + name + "\" does not exist")
                                .withHint("choose another with: takhin context use NAME; or name the cluster with"
                                        + " --bootstrap"));
    }

    private static Context named(Contexts contexts, String name) {
        return contexts.find(name)
                .orElseThrow(() -> TakhinException.of(ErrorCode.USAGE, "there is no context \"" + name + "\"")
                        .withHint("see: takhin context list"));
    }
}
