package io.takhin.daemon.kafka.api;

import io.takhin.common.security.Acl;
import io.takhin.daemon.port.security.Caller;
import java.util.Set;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** The senders of Kafka requests. */
public final class Callers {

    /** A principal that may be a member of groups at the identity provider. */
    public interface Member {

        /** The names of the groups. */
        Set<String> groups();
    }

    private Callers() {}

    /** The sender of a request. */
    public static Caller of(AuthorizableRequestContext context) {
        var principal = context.principal();
        var groups = principal instanceof Member member ? member.groups() : Set.<String>of();
        return new Caller(Acl.USER + principal.getName(), context.clientAddress(), false, groups);
    }
}
