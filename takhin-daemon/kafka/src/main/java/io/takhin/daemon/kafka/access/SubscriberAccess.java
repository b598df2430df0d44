package io.takhin.daemon.kafka.access;

import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.kafka.api.Callers;
import io.takhin.daemon.port.security.AccessControl;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * Decides for Kafka's group coordinator which topics a consumer may describe. Topics that the consumer may not describe
 * don't match the regular expression of its subscription (KIP-848).
 */
public record SubscriberAccess(AccessControl access) implements Authorizer {

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        var caller = Callers.of(context);
        return actions.stream()
                .map(action -> access.shows(
                                caller,
                                Operation.valueOf(action.operation().name()),
                                ResourceType.valueOf(
                                        action.resourcePattern().resourceType().name()),
                                action.resourcePattern().name())
                        ? AuthorizationResult.ALLOWED
                        : AuthorizationResult.DENIED)
                .toList();
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return Map.of();
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> acls) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
