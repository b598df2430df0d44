package io.takhin.schema;

import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaDecoders;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The service that {@code takhin consume --decode} loads, and a daemon with a schema registry. */
public final class RegistryDecoders implements SchemaDecoders {

    @Override
    public SchemaDecoder of(URI registry, @Nullable String login) {
        return new RegistryDecoder(new Registry(registry, login));
    }
}
