package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.HostPort;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.certificate.AdminTls;
import io.takhin.daemon.app.certificate.OwnCertificate;
import io.takhin.daemon.app.settings.CoordinatorOptions;
import io.takhin.daemon.app.settings.KafkaSecurity;
import io.takhin.daemon.app.settings.LogOptions;
import io.takhin.daemon.app.settings.OidcSettings;
import io.takhin.daemon.app.settings.SchemaRegistry;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.security.AuditLog;
import io.takhin.daemon.security.ScramPasswords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Checks a configuration whose values are valid individually: contradictory settings, topic configs, and files with
 * certificates or users. {@code takhin serve} makes the same checks at start.
 */
public final class ConfigCheck {

    private ConfigCheck() {}

    /**
     * Checks a configuration for a new data directory.
     *
     * @throws TakhinException with USAGE, listing the problems
     */
    public static void check(Configuration configuration) {
        var problems = new ArrayList<AdminError>();
        collect(problems, () -> KafkaServer.check(configuration.kafka()));
        configuration
                .kafka()
                .allListeners()
                .forEach((name, listener) -> collect(
                        problems,
                        () -> KafkaSecurity.of(
                                name,
                                listener,
                                () -> SecurityState.NONE,
                                Optional::empty,
                                new PasswordLogins(new ScramPasswords()),
                                new AuditLog())));
        collect(problems, () -> AdminTls.of(configuration.admin()));
        collect(problems, () -> OidcSettings.of(configuration.oidc()));
        collect(problems, () -> SchemaRegistry.of(configuration.ui()));
        collect(problems, () -> OwnCertificate.of(configuration));
        collect(problems, () -> new NodeBackup(configuration, () -> false).close());
        collect(problems, () -> CoordinatorOptions.check(configuration.groups()));
        collect(problems, () -> LogOptions.rules(configuration));
        collect(problems, () -> RaftNodeConfig.check(configuration));
        collect(problems, () -> checkAddresses(configuration));
        if (!problems.isEmpty()) {
            var messages = problems.stream().map(AdminError::message).distinct().toList();
            throw TakhinException.of(ErrorCode.USAGE, String.join("; ", messages))
                    .withHint("list the keys with: takhin config schema");
        }
    }

    private static void collect(List<AdminError> problems, Runnable check) {
        try {
            check.run();
        } catch (TakhinException e) {
            problems.add(e.error());
        }
    }

    /** Checks only the defaults of topic configs, which reads no file; throws USAGE. */
    public static void checkTopicConfigs(Configuration configuration) {
        var _ = LogOptions.rules(configuration);
    }

    private static void checkAddresses(Configuration configuration) {
        var listeners = new LinkedHashMap<String, HostPort>();
        configuration
                .kafka()
                .allListeners()
                .forEach(
                        (name, listener) -> listeners.put(ListenerConfig.section(name) + ".listen", listener.listen()));
        listeners.put("admin.listen", configuration.admin().listen());
        if (RaftNodeConfig.isConfigured(configuration)) {
            listeners.put("raft.listen", configuration.raft().listen());
        }
        NodeChecks.address(configuration.probes()).ifPresent(address -> listeners.put("probes.listen", address));
        RegistryListener.address(configuration.schemaRegistry())
                .ifPresent(address -> listeners.put("schemaRegistry.listen", address));
        var taken = new LinkedHashMap<HostPort, String>();
        listeners.forEach((key, address) -> {
            var other = address.port() == 0 ? null : taken.putIfAbsent(address, key);
            if (other != null) {
                throw TakhinException.of(ErrorCode.USAGE, key + ": " + address + " is also " + other);
            }
        });
    }
}
