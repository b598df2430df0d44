package io.takhin.cli.schema;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.console.LibraryLogs;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaCodecs;
import io.takhin.common.schema.SchemaId;
import io.takhin.common.schema.SchemaSource;
import io.takhin.common.schema.SchemaVersion;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Chooses the registry of a command: the cluster's own, or the one at a URL. */
public final class Registries {

    /** For {@code produce} and {@code consume}. */
    public static final Option<Optional<URI>> URL = Option.value(
            "--schema-registry",
            "URL",
            "use this schema registry instead of the cluster's (default: TAKHIN_SCHEMA_REGISTRY)",
            Values::url);

    private static final String URL_VARIABLE = "TAKHIN_SCHEMA_REGISTRY";
    private static final String LOGIN_VARIABLE = "TAKHIN_SCHEMA_REGISTRY_LOGIN";

    private Registries() {}

    /** The registry of a command with the option {@link #URL}. Nothing is requested yet. */
    public static SchemaSource of(Invocation invocation, Clients clients) {
        return invocation
                .get(URL)
                .or(() -> Optional.ofNullable(invocation.console().env().get(URL_VARIABLE))
                        .filter(url -> !url.isEmpty())
                        .flatMap(url -> Values.read(URL_VARIABLE, URL.reader(), List.of(url))))
                .<SchemaSource>map(url -> remote(invocation, url))
                .orElseGet(() -> new Own(invocation, clients));
    }

    /** Loads the libraries for schemas, without their logs. */
    public static SchemaCodecs codecs() {
        LibraryLogs.disable();
        return SchemaCodecs.load();
    }

    static SchemaSource.Remote remote(Invocation invocation, URI url) {
        return codecs().remote(url, invocation.console().env().get(LOGIN_VARIABLE));
    }

    /**
     * The cluster's registry. A command needs few schemas, and may run for days, so each request has its own
     * connection.
     */
    private record Own(Invocation invocation, Clients clients) implements SchemaSource {

        @Override
        public SchemaVersion schema(SchemaId id) {
            return get(
                    new SchemaGet.Request(null, 0, String.valueOf(id.guid() == null ? id.number() : id.guid()), false));
        }

        @Override
        public SchemaVersion version(String subject, int number) {
            return get(new SchemaGet.Request(subject, number, null, false));
        }

        private SchemaVersion get(SchemaGet.Request request) {
            try {
                return clients.call(invocation, SchemaMethods.GET, request).version();
            } catch (TakhinException e) {
                throw e.error().code() == ErrorCode.REFUSED
                        ? e.withHint("name another one with --schema-registry URL, or set schemaRegistry.listen on all"
                                + " nodes")
                        : e;
            }
        }
    }
}
