package io.takhin.daemon.app.settings;

import io.takhin.common.config.HostPort;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/** Addresses in keys of the configuration whose type is text. */
public final class ConfiguredAddress {

    private ConfiguredAddress() {}

    /** Parses the value of a key as HOST:PORT; refuses an invalid one with USAGE. */
    public static HostPort parse(String key, String text) {
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, key + ": \"" + text + "\" " + e.getMessage(), e);
        }
    }
}
