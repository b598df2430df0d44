package io.takhin.daemon.port;

import io.takhin.common.admin.schema.SchemaCheck;
import io.takhin.common.admin.schema.SchemaDelete;
import io.takhin.common.admin.schema.SchemaDiff;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaImport;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.daemon.port.security.Caller;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The built-in schema registry, for the admin RPC. Methods check the caller's permissions on subjects, block for at
 * most half a minute, and throw a {@link io.takhin.common.error.TakhinException}. Thread-safe.
 */
public interface SchemaAdmin {

    SchemaList.Reply list(SchemaList.Request request, Caller caller);

    SchemaGet.Reply get(SchemaGet.Request request, Caller caller);

    SchemaCheck.Reply check(SchemaCheck.Request request, Caller caller);

    SchemaDiff.Reply diff(SchemaDiff.Request request, Caller caller);

    SchemaRegister.Reply register(SchemaRegister.Request request, Caller caller);

    SchemaDelete.Reply delete(SchemaDelete.Request request, Caller caller);

    /** Checks no permission. */
    SchemaImport.Reply importSchemas(SchemaImport.Request request);

    /** Creates a decoder with the schemas that the caller may read. Creating it costs nothing. */
    SchemaDecoder decoder(Caller caller);

    /**
     * Why a consumer could not decode the values in some batches with this registry; empty if it could, or if they name
     * no schema.
     */
    Optional<String> undecodable(ByteBuffer batches);
}
