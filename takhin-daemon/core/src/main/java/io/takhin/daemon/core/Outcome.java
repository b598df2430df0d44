package io.takhin.daemon.core;

import java.util.function.Function;

/**
 * The outcome of a request: done, rejected or unknown. Unknown is not a failure: the answer to a request in flight was
 * lost, so a retry must be made safe by other means, such as a producer id (KIP-98).
 *
 * @param <T> the result of a successful request
 */
public sealed interface Outcome<T> {

    /** The request succeeded, and its result is as durable as the backend promises. */
    record Done<T>(T value) implements Outcome<T> {

        @Override
        public <R, F> F fold(Function<? super T, F> done, Function<? super Outcome<R>, F> other) {
            return done.apply(value);
        }
    }

    /** The request was refused, and nothing changed. */
    record Rejected<T>(Rejection rejection) implements Outcome<T> {

        @Override
        public <R, F> F fold(Function<? super T, F> done, Function<? super Outcome<R>, F> other) {
            return other.apply(new Rejected<>(rejection));
        }
    }

    /** The request may or may not have taken effect. */
    record Unknown<T>(String message) implements Outcome<T> {

        @Override
        public <R, F> F fold(Function<? super T, F> done, Function<? super Outcome<R>, F> other) {
            return other.apply(new Unknown<>(message));
        }
    }

    /** Shorthand for {@link Done}. */
    static <T> Outcome<T> done(T value) {
        return new Done<>(value);
    }

    /** Shorthand for {@link Rejected}. */
    static <T> Outcome<T> reject(Rejection.Reason reason, String message) {
        return new Rejected<>(new Rejection(reason, message));
    }

    /**
     * Applies one function to the value if done, and another to this outcome otherwise.
     *
     * @param <R> the result type of the next step
     */
    <R, F> F fold(Function<? super T, F> done, Function<? super Outcome<R>, F> other);

    /** The outcome of a next step if done, otherwise this outcome. */
    default <R> Outcome<R> flatMap(Function<? super T, Outcome<R>> step) {
        return this.<R, Outcome<R>>fold(step, Function.identity());
    }

    /** Maps the value if done. */
    default <R> Outcome<R> map(Function<? super T, ? extends R> mapper) {
        return flatMap(value -> new Done<>(mapper.apply(value)));
    }
}
