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
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Checks permissions with Kafka's authorizer, based on the metadata's ACLs and superusers. */
public final class AclAccess implements AccessControl {

    /** The state on which decisions are based. Replaced atomically. */
    private record Rules(SecurityState state, Set<String> superusers) {}

    private final AuditLog audit;
    private final StandardAuthorizer authorizer = new StandardAuthorizer();
    private volatile boolean known = true;
    private volatile boolean outdated;
    private volatile Rules rules = new Rules(SecurityState.NONE, Set.of());

    /** Allows everything until the first {@link #update}. */
    public AclAccess(AuditLog audit) {
        this.audit = audit;
        authorizer.configure(Map.of());
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.completeInitialLoad();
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
            var acls = new HashMap<Uuid, StandardAcl>();
            state.acls().forEach(acl -> acls.put(id(acl), standard(acl)));
            authorizer.loadSnapshot(acls);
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
        boolean permitted = isOff(caller)
                || isSuperuser(caller)
                || authorizer.authorizeByResourceType(
                                new CallerContext(caller),
                                AclOperation.valueOf(operation.name()),
                                org.apache.kafka.common.resource.ResourceType.valueOf(type.name()))
                        == AuthorizationResult.ALLOWED;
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
                ErrorCode.NO_LEADER, "this node is starting and has not loaded the cluster's users yet");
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
        if (isSuperuser(caller)) {
            return true;
        }
        var pattern = new ResourcePattern(
                org.apache.kafka.common.resource.ResourceType.valueOf(type.name()), name, PatternType.LITERAL);
        var action = new Action(AclOperation.valueOf(operation.name()), pattern, 1, false, false);
        return authorizer.authorize(new CallerContext(caller), List.of(action)).getFirst()
                == AuthorizationResult.ALLOWED;
    }

    private static StandardAcl standard(Acl acl) {
        return new StandardAcl(
                org.apache.kafka.common.resource.ResourceType.valueOf(
                        acl.resourceType().name()),
                acl.name(),
                PatternType.valueOf(acl.pattern().name()),
                acl.principal(),
                acl.host(),
                AclOperation.valueOf(acl.operation().name()),
                AclPermissionType.valueOf(acl.permission().name()));
    }

    /** The authorizer identifies ACLs by an id. Derive it from the contents, as our ACLs have none. */
    private static Uuid id(Acl acl) {
        var id = UUID.nameUUIDFromBytes(acl.toString().getBytes(StandardCharsets.UTF_8));
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
