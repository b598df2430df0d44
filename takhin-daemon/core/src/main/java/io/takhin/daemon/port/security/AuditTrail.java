package io.takhin.daemon.port.security;

import io.takhin.common.error.Applied;
import java.util.List;

/**
 * Logs security-relevant events except refusals, which {@link AccessControl} logs itself. The size of the log is
 * bounded for each request and for repeated refusals. Thread-safe.
 */
public interface AuditTrail {

    /** A login failed; {@code reason} must not contain a secret. */
    void loginFailed(String address, String reason);

    /**
     * A request changed resources, such as users or topics.
     *
     * @param applied UNKNOWN if the request may have changed them, otherwise YES
     */
    void changed(Caller caller, String operation, List<String> resources, Applied applied);

    /**
     * A client committed offsets of a consumer group without being its member. Tools reset offsets like this, and
     * consumers that assign partitions themselves commit like this all the time, so repetitions are only counted.
     *
     * @param applied UNKNOWN if the request may have changed them, otherwise YES
     */
    void offsetsChanged(Caller caller, String operation, String group, Applied applied);

    /** The number of requests that were refused since the start, or would have been in the mode {@code log}. */
    long deniedTotal();

    /** The number of failed logins since the start. */
    long failedLoginsTotal();
}
