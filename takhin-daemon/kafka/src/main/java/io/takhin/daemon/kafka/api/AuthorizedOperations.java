package io.takhin.daemon.kafka.api;

import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;

/**
 * The operations of each resource type, as the bits of KIP-430. {@code access} removes those that a client isn't
 * authorized for.
 */
public final class AuthorizedOperations {

    public static final int CLUSTER = bits(ResourceType.CLUSTER);

    public static final int TOPIC = bits(ResourceType.TOPIC);

    /** Operations on a consumer group. */
    public static final int GROUP = bits(ResourceType.GROUP);

    private AuthorizedOperations() {}

    private static int bits(ResourceType type) {
        return AclEntry.supportedOperations(type).stream()
                .mapToInt(operation -> 1 << operation.code())
                .sum();
    }
}
