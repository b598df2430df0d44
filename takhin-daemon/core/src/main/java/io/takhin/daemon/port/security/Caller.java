package io.takhin.daemon.port.security;

import io.takhin.common.security.Acl;
import java.net.InetAddress;
import java.util.Set;

/**
 * The sender of a request.
 *
 * @param principal the sender's Kafka principal: {@code User:NAME}
 * @param address the client's address
 * @param superuser whether it has all permissions because of its connection, such as the node's UNIX socket
 * @param groups the names of its groups at the identity provider
 */
public record Caller(String principal, InetAddress address, boolean superuser, Set<String> groups) {

    /** The principal of callers without a login. */
    public static final String ANONYMOUS = Acl.USER + "ANONYMOUS";

    /** This node itself. */
    public static final Caller NODE = new Caller("User:node", InetAddress.getLoopbackAddress(), true);

    /** A sender without groups. */
    public Caller(String principal, InetAddress address, boolean superuser) {
        this(principal, address, superuser, Set.of());
    }
}
