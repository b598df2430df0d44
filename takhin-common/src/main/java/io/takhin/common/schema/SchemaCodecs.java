package io.takhin.common.schema;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.URI;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Implemented by the module takhin-schema, which is loaded as a service when it is needed. */
public interface SchemaCodecs {

    /**
     * Loads the module.
     *
     * @throws TakhinException with USAGE if it is not part of the program
     */
    static SchemaCodecs load() {
        return ServiceLoader.load(SchemaCodecs.class)
                .findFirst()
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.USAGE, "schemas can't be used: this package has no takhin-schema"));
    }

    /**
     * Creates a client of a registry's REST API.
     *
     * @param login user and password separated by a colon, null without a login
     */
    SchemaSource.Remote remote(URI registry, @Nullable String login);

    /** Creates a decoder that requests each schema once. */
    SchemaDecoder decoder(SchemaSource source);

    /** Why records can't be decoded with a schema; empty if they can. */
    Optional<String> problem(SchemaSource source, SchemaVersion version);

    /**
     * Creates an encoder.
     *
     * @param message the name of a Protobuf message, null for the first one
     * @throws TakhinException with USAGE if the schema has no such message, with BAD_DATA if it is invalid
     */
    SchemaEncoder encoder(SchemaSource source, SchemaVersion version, @Nullable String message);
}
