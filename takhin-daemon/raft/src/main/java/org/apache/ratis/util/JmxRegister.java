package org.apache.ratis.util;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces Ratis's class of this name, which registers a JMX bean for each Raft group. This program has no beans, see
 * {@link com.yammer.metrics.reporting.JmxReporter}.
 */
@NullMarked
public class JmxRegister {

    /** Registers nothing and returns an empty name. */
    public String register(Object bean, Iterable<Supplier<String>> names) {
        return "";
    }

    /** Returns false: no bean was registered. */
    public boolean unregister() {
        return false;
    }
}
