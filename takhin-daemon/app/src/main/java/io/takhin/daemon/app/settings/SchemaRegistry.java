package io.takhin.daemon.app.settings;

import io.takhin.common.config.WebUiConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaCodecs;
import io.takhin.common.schema.SchemaDecoder;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The schema registry of section {@code ui}. */
public final class SchemaRegistry {

    private static final Set<String> SCHEMES = Set.of("http", "https");

    private SchemaRegistry() {}

    /**
     * Creates decoders for the configured registry, with libraries that are loaded only then; empty without a registry.
     *
     * @throws TakhinException with USAGE if the address or the file with the login is invalid
     */
    public static Optional<Supplier<SchemaDecoder>> of(WebUiConfig ui) {
        if (ui.schemaRegistry().isEmpty()) {
            return Optional.empty();
        }
        var address = address(ui.schemaRegistry());
        var login = login(ui.schemaRegistryLoginFile());
        return Optional.of(() -> {
            var codecs = SchemaCodecs.load();
            return codecs.decoder(codecs.remote(address, login));
        });
    }

    private static URI address(String text) {
        try {
            var address = URI.create(text);
            // The address is logged, so it must not contain credentials.
            if (SCHEMES.contains(address.getScheme()) && address.getHost() != null && address.getUserInfo() == null) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without the address.
        }
        throw TakhinException.of(
                ErrorCode.USAGE,
                "ui.schemaRegistry must be an address such as http://registry:8081; a login belongs in"
                        + " ui.schemaRegistryLoginFile");
    }

    private static @Nullable String login(String file) {
        if (file.isEmpty()) {
            return null;
        }
        try {
            var login = OperatorFile.secret(file).strip();
            if (login.indexOf(':') > 0 && login.lines().count() == 1) {
                return login;
            }
            throw new IllegalArgumentException(file + " must contain USER:PASSWORD");
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, "ui.schemaRegistryLoginFile: " + e.getMessage(), e);
        }
    }
}
