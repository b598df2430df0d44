package io.takhin.daemon.security;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.port.security.Caller;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
import org.jspecify.annotations.Nullable;

/**
 * Evaluates ACLs with Kafka's authorizer. Thread-safe, if {@link #load} is not called concurrently.
 *
 * <p>Kafka's authorizer decides for one principal, and answers the same for a denial as for a missing entry. A caller
 * with groups has several principals: one of them must be allowed, and none denied. A second authorizer finds the
 * denials: it has only the DENY entries, and allows everything else.
 */
final class AclDecisions {

    /**
     * What is needed for callers with groups.
     *
     * @param groups the names of the groups that ACLs name
     */
    private record GroupRules(Set<String> groups, StandardAuthorizer denials) {}

    private final StandardAuthorizer all = authorizer();

    /** Null while no ACL names a group. */
    private volatile @Nullable GroupRules groupRules;

    private static StandardAuthorizer authorizer() {
        var authorizer = new StandardAuthorizer();
        authorizer.configure(Map.of());
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.completeInitialLoad();
        return authorizer;
    }

    /** Replaces the ACLs. */
    void load(List<Acl> acls) {
        var groups = acls.stream()
                .map(Acl::principal)
                .filter(principal -> principal.startsWith(Acl.GROUP))
                .map(principal -> principal.substring(Acl.GROUP.length()))
                .collect(Collectors.toUnmodifiableSet());
        if (groups.isEmpty()) {
            load(all, acls.stream());
            groupRules = null;
            return;
        }
        var everything = Stream.of(ResourceType.values())
                .map(type -> new Acl(
                        Acl.USER + Acl.ANY,
                        Acl.Permission.ALLOW,
                        Operation.ALL,
                        type,
                        Acl.Pattern.LITERAL,
                        Acl.ANY,
                        Acl.ANY));
        var denials = authorizer();
        load(denials, Stream.concat(everything, acls.stream().filter(acl -> acl.permission() == Acl.Permission.DENY)));
        // Sets the denials first, so that no new permission is in effect without the new denials.
        groupRules = new GroupRules(groups, denials);
        load(all, acls.stream());
    }

    private static void load(StandardAuthorizer authorizer, Stream<Acl> acls) {
        var byId = new HashMap<Uuid, StandardAcl>();
        acls.filter(acl -> acl.resourceType() != ResourceType.DELEGATION_TOKEN)
                .forEach(acl -> byId.put(id(acl), standard(acl)));
        authorizer.loadSnapshot(byId);
    }

    /** Whether the ACLs allow an operation on the resource with this name. */
    boolean allow(Caller caller, Operation operation, ResourceType type, String name) {
        var pattern = new ResourcePattern(kafkaType(type), name, PatternType.LITERAL);
        var actions = List.of(new Action(AclOperation.valueOf(operation.name()), pattern, 1, false, false));
        return decide(
                caller,
                (authorizer, context) ->
                        authorizer.authorize(context, actions).getFirst() == AuthorizationResult.ALLOWED);
    }

    /** Whether the ACLs allow an operation on at least one resource of a type. */
    boolean allowAny(Caller caller, Operation operation, ResourceType type) {
        return decide(
                caller,
                (authorizer, context) -> authorizer.authorizeByResourceType(
                                context, AclOperation.valueOf(operation.name()), kafkaType(type))
                        == AuthorizationResult.ALLOWED);
    }

    private boolean decide(Caller caller, BiPredicate<StandardAuthorizer, CallerContext> allows) {
        var user = new CallerContext(caller.principal(), caller.address());
        var rules = groupRules;
        if (rules == null || caller.groups().isEmpty()) {
            return allows.test(all, user);
        }
        var principals = new ArrayList<>(List.of(user));
        for (var group : caller.groups()) {
            if (rules.groups.contains(group)) {
                principals.add(new CallerContext(Acl.GROUP + group, caller.address()));
            }
        }
        return principals.stream().anyMatch(principal -> allows.test(all, principal))
                && principals.stream().allMatch(principal -> allows.test(rules.denials, principal));
    }

    /**
     * Kafka's authorizer knows no subjects, so they take the place of delegation tokens, which takhin does not have.
     */
    private static org.apache.kafka.common.resource.ResourceType kafkaType(ResourceType type) {
        return org.apache.kafka.common.resource.ResourceType.valueOf(
                (type == ResourceType.SUBJECT ? ResourceType.DELEGATION_TOKEN : type).name());
    }

    private static StandardAcl standard(Acl acl) {
        return new StandardAcl(
                kafkaType(acl.resourceType()),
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
