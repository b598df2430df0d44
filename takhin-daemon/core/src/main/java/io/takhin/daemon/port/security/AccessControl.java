package io.takhin.daemon.port.security;

import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;

/**
 * Checks permissions. In the authorization mode {@code log} the answer is always yes, and the check itself records what
 * would be refused. Thread-safe; does not block.
 */
public interface AccessControl {

    /** Whether users and permissions are loaded; until then each check fails with NO_LEADER. */
    boolean known();

    /** Whether permissions are checked at all; otherwise callers can skip the check. */
    boolean active();

    /**
     * Whether superusers and ACLs permit an operation, regardless of the authorization mode and without recording it.
     */
    boolean permits(Caller caller, Operation operation, ResourceType type, String name);

    /** Whether a caller may perform an operation on the resource with this name. */
    boolean allows(Caller caller, Operation operation, ResourceType type, String name);

    /** Whether a caller may perform an operation on at least one resource of a type. */
    boolean allowsAny(Caller caller, Operation operation, ResourceType type);

    /** Like {@link #allows}, but without recording refusals: for entries that are only omitted from a list. */
    boolean shows(Caller caller, Operation operation, ResourceType type, String name);
}
