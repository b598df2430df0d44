package io.takhin.common.admin;

/**
 * A method of the admin RPC: {@code POST /v1/NAME} with the request as JSON, answered by the reply as JSON with status
 * 200, or by an {@link io.takhin.common.error.AdminError} with another status. Read-only methods also answer
 * {@code GET}, as if the request were empty.
 *
 * @param name its name, {@code noun.verb}
 * @param kind whether it changes anything
 * @param summary one sentence for the reference
 */
public record AdminMethod<Q extends Record, R extends Record>(
        String name, Class<Q> request, Class<R> reply, Kind kind, String summary) {

    /** Effect of a method. */
    public enum Kind {
        /** Read-only: can always be retried. */
        READ,
        /** Changes state: after a lost answer the outcome is unknown. */
        CHANGE
    }

    public String path() {
        return AdminMethods.PATH_PREFIX + name;
    }

    /** This method for the node with this id, to which the answering node forwards it. Only reads are forwarded. */
    public AdminMethod<Q, R> at(String nodeId) {
        return new AdminMethod<>("nodes/" + nodeId + "/" + name, request, reply, kind, summary);
    }
}
