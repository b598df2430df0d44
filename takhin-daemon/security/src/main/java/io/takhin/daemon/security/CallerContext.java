package io.takhin.daemon.security;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A client as a request context for Kafka's authorizer, which uses only the principal and the address. */
record CallerContext(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {

    CallerContext(String principal, InetAddress address) {
        this(SecurityUtils.parseKafkaPrincipal(principal), address);
    }

    @Override
    public String listenerName() {
        return "";
    }

    @Override
    public SecurityProtocol securityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    @Override
    public int requestType() {
        return 0;
    }

    @Override
    public int requestVersion() {
        return 0;
    }

    @Override
    public String clientId() {
        return "";
    }

    @Override
    public int correlationId() {
        return 0;
    }
}
