package io.takhin.daemon.kafka.net;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ListenerReconfigurable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The security of new connections of one processor, with certificates that can be replaced. Owned by its thread. */
final class RenewableChannels {

    private static final Logger LOG = LoggerFactory.getLogger(RenewableChannels.class);

    private final ServerChannels channels;
    private final ChannelBuilder builder;
    private final AtomicReference<@Nullable Map<String, Object>> next = new AtomicReference<>();

    RenewableChannels(ServerChannels channels) {
        this.channels = channels;
        this.builder = channels.builder();
    }

    /** The channel builder for the processor's selector, which closes it. */
    ChannelBuilder builder() {
        return builder;
    }

    /** Sets the certificates that the next {@link #apply} uses. Thread-safe. */
    void renew(Map<String, Object> tls) {
        next.set(Map.copyOf(tls));
    }

    /** Uses the newest certificates for new connections. Existing connections stay open. */
    void apply() {
        var tls = next.getAndSet(null);
        if (tls == null || !(builder instanceof ListenerReconfigurable renewable)) {
            return;
        }
        try {
            renewable.reconfigure(channels.configs(tls).values());
        } catch (KafkaException e) {
            LOG.atError().setCause(e).log("Can't use the new certificate of a Kafka listener, keeping the old one");
        }
    }
}
