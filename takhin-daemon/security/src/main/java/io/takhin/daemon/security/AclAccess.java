package io.takhin.daemon.security;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import java.util.HashSet;
import java.util.Set;

/** Checks permissions with Kafka's authorizer, based on the metadata's ACLs and superusers. */
public final class AclAccess implements AccessControl {

    /** The state on which decisions are based. Replaced atomically. */
    private record Rules(SecurityState state, Set<String> superusers) {}

    private final AuditLog audit;
    private final AclDecisions acls = new AclDecisions();
    private volatile boolean known = true;
    private volatile boolean outdated;
    private volatile Rules rules = new Rules(SecurityState.NONE, Set.of());

    /** Allows everything until the first {@link #update}. */
    public AclAccess(AuditLog audit) {
        this.audit = audit;
    }

    /** Rejects everybody except local users until the first {@link #update}. */
    public void awaitState() {
        known = false;
    }

    /**
     * Sets whether the state may be older than the cluster's. While it may, a state that does not enforce permissions
     * allows clients only {@link Operation#DESCRIBE}, because the cluster may have started to enforce them.
     */
    public void outdated(boolean isOutdated) {
        outdated = isOutdated;
    }

    /** Bases further decisions on this state. */
    public synchronized void update(SecurityState state) {
        if (!state.acls().equals(rules.state.acls())) {
            acls.load(state.acls());
        }
        rules = new Rules(state, new HashSet<>(state.superusers()));
        known = true;
    }

    @Override
    public boolean known() {
        return known;
    }

    @Override
    public boolean active() {
        return !known || outdated || rules.state.authorization() != Authorization.OFF;
    }

    @Override
    public boolean allows(Caller caller, Operation operation, ResourceType type, String name) {
        requireCurrent(caller, operation);
        boolean permitted = isOff(caller) || permits(caller, operation, type, name);
        return auditAndEnforce(permitted, caller, operation, type, name);
    }

    @Override
    public boolean allowsAny(Caller caller, Operation operation, ResourceType type) {
        requireCurrent(caller, operation);
        boolean permitted = isOff(caller) || isSuperuser(caller) || acls.allowAny(caller, operation, type);
        return auditAndEnforce(permitted, caller, operation, type, Acl.ANY);
    }

    @Override
    public boolean shows(Caller caller, Operation operation, ResourceType type, String name) {
        return isOff(caller)
                || permits(caller, operation, type, name)
                || rules.state.authorization() == Authorization.LOG;
    }

    private boolean auditAndEnforce(
            boolean permitted, Caller caller, Operation operation, ResourceType type, String name) {
        if (permitted) {
            return true;
        }
        boolean enforced = rules.state.authorization() == Authorization.ENFORCE;
        audit.denied(caller, operation, type, name, enforced);
        return !enforced;
    }

    private void requireCurrent(Caller caller, Operation operation) {
        if (outdated
                && !caller.superuser()
                && operation != Operation.DESCRIBE
                && rules.state.authorization() != Authorization.ENFORCE) {
            throw starting();
        }
    }

    private static TakhinException starting() {
        return TakhinException.of(
                        ErrorCode.NO_LEADER, "this node is starting and has not loaded the cluster's users yet")
                .withHint("to see what it waits for, run on its machine: sudo takhin health");
    }

    /** Whether permissions are not checked. Throws while the cluster's users are unknown. */
    private boolean isOff(Caller caller) {
        if (!known && !caller.superuser()) {
            throw starting();
        }
        return rules.state.authorization() == Authorization.OFF;
    }

    private boolean isSuperuser(Caller caller) {
        return caller.superuser() || rules.superusers.contains(caller.principal());
    }

    @Override
    public boolean permits(Caller caller, Operation operation, ResourceType type, String name) {
        return isSuperuser(caller) || acls.allow(caller, operation, type, name);
    }
}
