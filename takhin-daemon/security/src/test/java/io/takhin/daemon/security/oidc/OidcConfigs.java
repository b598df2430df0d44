package io.takhin.daemon.security.oidc;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.OidcConfig;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Section {@code oidc} for tests. */
public final class OidcConfigs {
    private OidcConfigs() {}

    /** The section with these settings, each as KEY=VALUE; a later one replaces an earlier one. */
    public static OidcConfig of(String... settings) {
        var environment = new HashMap<String, String>();
        for (var setting : settings) {
            var parts = setting.split("=", 2);
            environment.put("TAKHIN_OIDC_" + parts[0].replaceAll("[A-Z]", "_$0").toUpperCase(Locale.ROOT), parts[1]);
        }
        return ConfigLoader.load(new ConfigSources(null, false, Map.of(), environment))
                .configuration()
                .oidc();
    }
}
