package io.takhin.daemon.kafka.access;

import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The permission check of one API, called before its handler. It rejects the request, removes unauthorized parts from
 * it, or removes them from the response.
 *
 * @param <Q> the API's requests
 */
@FunctionalInterface
interface Guard<Q extends AbstractRequest> {

    /** Answers a request. {@code handler} handles what remains of it, and must be called at most once. */
    CompletableFuture<Reply> answer(Permits permits, Q request, Supplier<CompletableFuture<Reply>> handler);

    /** Allows every request. */
    static <Q extends AbstractRequest> Guard<Q> open() {
        return (_, _, handler) -> handler.get();
    }

    /** Allows or rejects a request as a whole. */
    static <Q extends AbstractRequest> Guard<Q> whole(Errors refusal, BiPredicate<Permits, Q> allowed) {
        return (permits, request, handler) -> allowed.test(permits, request) ? handler.get() : refuse(request, refusal);
    }

    /** The API's error response for a rejected request. */
    static CompletableFuture<Reply> refuse(AbstractRequest request, Errors refusal) {
        var response = request.getErrorResponse(0, refusal.exception());
        return CompletableFuture.completedFuture(
                response == null ? new Reply.Close("rejected: " + refusal.message()) : Reply.of(response));
    }

    /** Applies this guard and then another one, which sees what remains of the request. */
    default Guard<Q> and(Guard<Q> next) {
        return (permits, request, handler) -> answer(permits, request, () -> next.answer(permits, request, handler));
    }

    /** Modifies a response once it is available. Cancelling the result also cancels {@code reply}. */
    static <R extends AbstractResponse> CompletableFuture<Reply> edit(
            CompletableFuture<Reply> reply, Class<R> type, Consumer<R> change) {
        return Futures.mapCancellable(reply, done -> {
            if (done instanceof Reply.Answer(var response)) {
                change.accept(type.cast(response));
            }
            return done;
        });
    }
}
