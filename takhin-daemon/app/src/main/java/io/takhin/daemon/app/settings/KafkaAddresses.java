package io.takhin.daemon.app.settings;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.KafkaConfig;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/** The addresses that listeners advertise to clients. */
public final class KafkaAddresses {

    private KafkaAddresses() {}

    /** The advertised address of a listener, or the one that it is bound to. */
    public static HostPort advertised(ListenerConfig listener, int port) {
        return listener.advertised().isEmpty()
                ? new HostPort(listener.listen().host(), port)
                : HostPort.parse(listener.advertised());
    }

    /** Rejects listeners that clients could not reach, with USAGE. */
    public static void check(KafkaConfig kafka) {
        if (kafka.listeners().containsKey(ListenerConfig.DEFAULT_NAME)) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "kafka.listeners." + ListenerConfig.DEFAULT_NAME
                            + ": the name is reserved for the listener of section kafka itself");
        }
        kafka.allListeners().forEach((name, listener) -> check(ListenerConfig.section(name), listener));
    }

    private static void check(String section, ListenerConfig listener) {
        if (!listener.advertised().isEmpty()) {
            var advertised = ConfiguredAddress.parse(section + ".advertised", listener.advertised());
            // The node itself can connect to a wildcard address, so its client probe would not notice.
            if (advertised.isWildcard() || advertised.port() == 0) {
                throw TakhinException.of(
                        ErrorCode.USAGE,
                        section + ".advertised: " + advertised + " is not an address that clients can connect to");
            }
        } else if (listener.listen().isWildcard()) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    section + ".advertised: " + listener.listen().host()
                            + " is not an address that clients can connect to: set one");
        }
    }
}
