package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.AdminPorts;
import io.takhin.daemon.admin.search.RecordMatcher;
import io.takhin.daemon.port.security.Caller;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the registry that a node decodes with: the one in {@code ui.schemaRegistry}, or its own. Thread-safe. */
final class Decoders {

    private final AdminOptions options;
    private final AdminPorts ports;
    private final Optional<SchemaTexts> foreign;

    Decoders(AdminOptions options, AdminPorts ports) {
        this.options = options;
        this.ports = ports;
        this.foreign = options.schemas().map(SchemaTexts::new);
    }

    private Optional<Supplier<SchemaDecoder>> of(Caller caller) {
        return options.schemas().or(() -> ports.schemas().get().map(own -> () -> own.decoder(caller)));
    }

    /** Converts records to text for a caller. */
    Contents contents(Caller caller) {
        return new Contents(foreign.or(() -> of(caller).map(SchemaTexts::new)));
    }

    /** Compiles the filter of a caller, null for all records. */
    RecordMatcher matcher(@Nullable RecordFilter filter, Caller caller) {
        var matcher = new RecordMatcher(filter);
        of(caller).ifPresent(matcher::decodeWith);
        return matcher;
    }
}
