package io.takhin.daemon.kafka.access;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.Callers;
import io.takhin.daemon.kafka.api.ProbeIdentity;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;

/** A handler with a permission check, which is skipped while authorization is off, and with a log of its changes. */
record GuardedHandler<T extends AbstractRequest>(
        ApiHandler<T> handler, AccessControl access, AuditTrail audit, Supplier<MetadataImage> metadata)
        implements ApiHandler<T> {

    @Override
    public ApiKeys key() {
        return handler.key();
    }

    @Override
    public short versionMax() {
        return handler.versionMax();
    }

    @Override
    public boolean pipelined() {
        return handler.pipelined();
    }

    @Override
    public boolean takesLong(T request) {
        return handler.takesLong(request);
    }

    @Override
    public long responseBytes(T request) {
        return handler.responseBytes(request);
    }

    @Override
    public void disconnected(String connectionId) {
        handler.disconnected(connectionId);
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, T request) {
        var caller = Callers.of(context);
        var missing = ChangedResources.missing(request, metadata.get());
        var reply = access.active() && !(ProbeIdentity.sent(context) && ProbeIdentity.permits(request))
                ? GuardedApis.<T>guardOf(handler.key())
                        .answer(
                                new Permits(access, caller, metadata.get()),
                                request,
                                () -> handler.handle(context, request))
                : handler.handle(context, request);
        return ChangedResources.mayBeIn(request, missing)
                ? Guard.edit(
                        reply,
                        AbstractResponse.class,
                        response -> ChangedResources.log(audit, caller, request, response, missing))
                : reply;
    }
}
