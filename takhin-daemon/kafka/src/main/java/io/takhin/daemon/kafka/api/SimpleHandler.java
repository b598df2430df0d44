package io.takhin.daemon.kafka.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * An API whose requests a function handles, as {@link ApiHandler#handle}, with the defaults of all other methods.
 *
 * @param <T> Kafka's class of the API's requests
 */
public record SimpleHandler<T extends AbstractRequest>(
        ApiKeys key, BiFunction<RequestContext, T, CompletableFuture<Reply>> function) implements ApiHandler<T> {

    /** Creates a handler from a function that always returns a response. */
    public static <T extends AbstractRequest> SimpleHandler<T> responding(
            ApiKeys key, BiFunction<RequestContext, T, CompletableFuture<? extends AbstractResponse>> function) {
        return new SimpleHandler<>(
                key, (context, request) -> function.apply(context, request).thenApply(Reply::of));
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, T request) {
        return function.apply(context, request);
    }
}
