package io.takhin.daemon.port.security;

import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import java.util.function.BiPredicate;

/**
 * Permissions that depend only on the caller and the name of the resource.
 *
 * @param allowed whether a caller may perform all operations on the resource with this name; its result for an empty
 *     name says whether there is any such resource
 */
public record AccessRule(BiPredicate<Caller, String> allowed) implements AccessControl {

    @Override
    public boolean known() {
        return true;
    }

    @Override
    public boolean active() {
        return true;
    }

    @Override
    public boolean permits(Caller caller, Operation operation, ResourceType type, String name) {
        return allowed.test(caller, name);
    }

    @Override
    public boolean allows(Caller caller, Operation operation, ResourceType type, String name) {
        return allowed.test(caller, name);
    }

    @Override
    public boolean allowsAny(Caller caller, Operation operation, ResourceType type) {
        return allowed.test(caller, "");
    }

    @Override
    public boolean shows(Caller caller, Operation operation, ResourceType type, String name) {
        return allowed.test(caller, name);
    }
}
