package io.takhin.daemon.registry.admin;

import io.takhin.common.admin.schema.SchemaCheck;
import io.takhin.common.admin.schema.SchemaDelete;
import io.takhin.common.admin.schema.SchemaDiff;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaImport;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.port.SchemaAdmin;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.registry.api.Permissions;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.validation.BatchFields;
import io.takhin.daemon.registry.validation.Decodings;
import io.takhin.schema.RegistryDecoder;
import io.takhin.schema.format.Allowance.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Supplier;

/** Answers the admin RPC from a store, which is created at its first use. */
public final class RegistryAdmin implements SchemaAdmin {

    /** A frame up to this size needs so little memory and time that the caller's thread decodes it. */
    private static final int SMALL_BYTES = 16 << 10;

    private static final int SAMPLE_CHARS_MAX = 1 << 20;
    private static final int SAMPLED_SCHEMAS_MAX = 20;

    private final Supplier<RegistryStore> store;
    private final AccessControl access;
    private final BatchFields batches;
    private final Decodings decodings;

    public RegistryAdmin(
            Supplier<RegistryStore> store, AccessControl access, BatchFields batches, Decodings decodings) {
        this.store = store;
        this.access = access;
        this.batches = batches;
        this.decodings = decodings;
    }

    private static <T> T translated(Supplier<T> request) {
        try {
            return request.get();
        } catch (RegistryException e) {
            throw Conversions.error(e);
        }
    }

    private Queries queries(Caller caller) {
        return new Queries(store.get(), new Permissions(access, caller));
    }

    private Edits edits() {
        return new Edits(store.get(), new SecureRandom());
    }

    @Override
    public SchemaList.Reply list(SchemaList.Request request, Caller caller) {
        return translated(() -> queries(caller).list(request));
    }

    @Override
    public SchemaGet.Reply get(SchemaGet.Request request, Caller caller) {
        return translated(() -> queries(caller).get(request));
    }

    @Override
    public SchemaCheck.Reply check(SchemaCheck.Request request, Caller caller) {
        return translated(() -> queries(caller).check(request));
    }

    @Override
    public SchemaDiff.Reply diff(SchemaDiff.Request request, Caller caller) {
        return translated(() -> queries(caller).diff(request));
    }

    @Override
    public SchemaRegister.Reply register(SchemaRegister.Request request, Caller caller) {
        return translated(() -> edits().register(request, new Permissions(access, caller)));
    }

    @Override
    public SchemaDelete.Reply delete(SchemaDelete.Request request, Caller caller) {
        return translated(() -> edits().delete(request, new Permissions(access, caller)));
    }

    @Override
    public SchemaImport.Reply importSchemas(SchemaImport.Request request) {
        return translated(() -> edits().importSchemas(request));
    }

    @Override
    public SchemaDecoder decoder(Caller caller) {
        var decoder = new RegistryDecoder(id -> translated(() -> queries(caller).format(id)));
        return (frame, charsMax) -> frame.length <= SMALL_BYTES
                ? decoder.toJson(frame, charsMax)
                : charged(() -> decoder.toJson(frame, charsMax));
    }

    private <T> T charged(Decodings.Work<T> decoding) {
        try {
            return decodings.read(decoding);
        } catch (RefusedException e) {
            throw TakhinException.of(e.isBusy() ? ErrorCode.OVERLOADED : ErrorCode.BAD_DATA, Causes.text(e), e);
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.BAD_DATA, Causes.text(e), e);
        }
    }

    @Override
    public Optional<String> undecodable(ByteBuffer sample) {
        var frames = new LinkedHashMap<SchemaId, byte[]>();
        try {
            batches.read(sample, BatchFields.BYTES_MAX, record -> {
                var id = record.value().id();
                // A number of eight bytes, such as a time, can start like an id.
                if (id != null
                        && (id.guid() != null || record.value().size() != Long.BYTES)
                        && frames.size() < SAMPLED_SCHEMAS_MAX) {
                    frames.computeIfAbsent(id, _ -> record.value().frame());
                }
            });
        } catch (IOException e) {
            // The mirror reports malformed batches itself.
            return Optional.empty();
        }
        var decoder = decoder(Caller.NODE);
        for (var frame : frames.entrySet()) {
            try {
                var _ = decoder.toJson(frame.getValue(), SAMPLE_CHARS_MAX);
            } catch (TakhinException e) {
                return Optional.of(frame.getKey().text()
                        + switch (e.error().code()) {
                            case NOT_FOUND -> ", which the registry here lacks";
                            case BAD_DATA -> ", but do not match the schema with this id here";
                            default ->
                                ", which can't be looked up: " + e.error().message();
                        });
            }
        }
        return Optional.empty();
    }
}
