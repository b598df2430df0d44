package io.takhin.daemon.kafka.access;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The permissions of a request's sender. */
record Permits(AccessControl access, Caller caller, MetadataImage metadata) {

    boolean cluster(Operation operation) {
        return access.allows(caller, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    }

    boolean group(Operation operation, String id) {
        return access.allows(caller, operation, ResourceType.GROUP, id);
    }

    boolean transaction(Operation operation, String id) {
        return access.allows(caller, operation, ResourceType.TRANSACTIONAL_ID, id);
    }

    boolean topic(Operation operation, String name) {
        return access.allows(caller, operation, ResourceType.TOPIC, name);
    }

    /**
     * Whether the sender may perform an operation on a topic given by id or name. An unknown id is allowed; the handler
     * reports it.
     */
    boolean topic(Operation operation, Uuid id, @Nullable String name) {
        if (Uuid.ZERO_UUID.equals(id)) {
            return name == null || topic(operation, name);
        }
        return metadata.topic(TopicIds.id(id))
                .map(TopicState::name)
                .map(found -> topic(operation, found))
                .orElse(true);
    }

    /** Whether a resource is visible in lists. Doesn't record a denial. */
    boolean shows(ResourceType type, String name) {
        return access.shows(caller, Operation.DESCRIBE, type, name);
    }

    /** The allowed subset of the operations in {@code all}, as bits (KIP-430). */
    int operations(int all, ResourceType type, String name) {
        int allowed = 0;
        for (var operation : Operation.values()) {
            int bit = 1 << AclOperation.valueOf(operation.name()).code();
            if ((all & bit) != 0 && access.shows(caller, operation, type, name)) {
                allowed |= bit;
            }
        }
        return allowed;
    }
}
