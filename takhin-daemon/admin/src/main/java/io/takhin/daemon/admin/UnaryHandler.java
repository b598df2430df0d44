package io.takhin.daemon.admin;

/**
 * Handles one method of the admin RPC.
 *
 * @param <Q> the request
 * @param <R> the reply
 */
@FunctionalInterface
public interface UnaryHandler<Q extends Record, R extends Record> {

    /**
     * Handles a request on a virtual thread. May block until the call's deadline.
     *
     * @throws io.takhin.common.error.TakhinException for every error that is reported to the client
     */
    R handle(Q request, Call call);
}
