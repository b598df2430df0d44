package io.takhin.daemon.kafka.access;

import io.takhin.daemon.kafka.api.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.jspecify.annotations.Nullable;

/**
 * Checks each item of a request separately. Rejected items get the API's own error; the handler receives the others.
 *
 * @param items the items of a request, modified in place; null if the request covers all, which the handler filters
 * @param allowed whether the client is authorized for an item
 * @param refusal the error for rejected items
 * @param response the class of the API's responses
 * @param results the results in a response, one for each item; must be mutable
 * @param always whether to call the handler even if no item remains
 */
record PerItemGuard<Q extends AbstractRequest, R extends AbstractResponse, E, F>(
        Function<Q, @Nullable Collection<E>> items,
        BiPredicate<Permits, E> allowed,
        Errors refusal,
        Class<R> response,
        Function<R, Collection<F>> results,
        boolean always)
        implements Guard<Q> {

    /** Limits the size of the collection that Kafka builds for an error response, see {@link #replace}. */
    private static final int ERRORS_AT_ONCE = 100;

    /** Creates a guard for an API whose response consists only of results. */
    PerItemGuard(
            Function<Q, @Nullable Collection<E>> items,
            BiPredicate<Permits, E> allowed,
            Errors refusal,
            Class<R> response,
            Function<R, Collection<F>> results) {
        this(items, allowed, refusal, response, results, false);
    }

    @Override
    public CompletableFuture<Reply> answer(Permits permits, Q request, Supplier<CompletableFuture<Reply>> handler) {
        var named = items.apply(request);
        if (named == null) {
            return handler.get();
        }
        var allowedItems = new ArrayList<E>();
        var rejectedItems = new ArrayList<E>();
        named.forEach(item -> (allowed.test(permits, item) ? allowedItems : rejectedItems).add(item));
        if (rejectedItems.isEmpty()) {
            return handler.get();
        }
        var errors = new ArrayList<F>();
        R refused;
        int from = 0;
        do {
            int to = Math.min(from + ERRORS_AT_ONCE, rejectedItems.size());
            replace(named, rejectedItems.subList(from, to));
            refused = response.cast(request.getErrorResponse(0, refusal.exception()));
            errors.addAll(results.apply(refused));
            from = to;
        } while (from < rejectedItems.size());
        if (allowedItems.isEmpty() && !always) {
            replace(results.apply(refused), errors);
            return Reply.now(refused);
        }
        replace(named, allowedItems);
        return Guard.edit(handler.get(), response, answer -> {
            var all = new ArrayList<>(results.apply(answer));
            all.addAll(errors);
            replace(results.apply(answer), all);
        });
    }

    /**
     * Replaces all elements. Kafka's linked collections are created for the new number, because their growth and
     * removals take quadratic time for similar names, and an element can only be in one of them at a time.
     */
    private static <E> void replace(Collection<E> all, List<E> elements) {
        if (all instanceof ImplicitLinkedHashCollection<?> linked) {
            // Sized for one more element, because the collection would otherwise grow when the last element is added.
            linked.clear(elements.size() + 1);
            for (var element : elements) {
                var link = (ImplicitLinkedHashCollection.Element) element;
                link.setPrev(ImplicitLinkedHashCollection.INVALID_INDEX);
                link.setNext(ImplicitLinkedHashCollection.INVALID_INDEX);
            }
        } else {
            all.clear();
        }
        all.addAll(elements);
    }
}
