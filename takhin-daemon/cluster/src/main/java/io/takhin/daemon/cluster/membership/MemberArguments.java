package io.takhin.daemon.cluster.membership;

import io.takhin.common.config.HostPort;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.NodeAddress;

/** The arguments of operator requests that name members. Invalid ones cause a {@link TakhinException}. */
public final class MemberArguments {

    private MemberArguments() {}

    /** A node id, 0 or more. */
    public static int id(String text) {
        try {
            int id = Integer.parseInt(text);
            if (id >= 0) {
                return id;
            }
        } catch (NumberFormatException _) {
            // Falls through to the same error as for a negative number.
        }
        throw TakhinException.of(ErrorCode.USAGE, "\"" + text + "\" is not a node id");
    }

    static String address(String text) {
        try {
            return HostPort.parse(text).toString();
        } catch (IllegalArgumentException e) {
            throw new TakhinException(
                    AdminError.of(ErrorCode.USAGE, "\"" + text + "\" is not HOST:PORT: " + e.getMessage()), e);
        }
    }

    public static NodeAddress member(Membership members, int id) {
        return members.member(id)
                .orElseThrow(
                        () -> TakhinException.of(ErrorCode.NOT_FOUND, "node " + id + " is not a member of this cluster")
                                .withHint("list the nodes with: takhin node list"));
    }

    /** A member by its id, or any node as {@code ID@HOST:PORT}. */
    static NodeAddress named(Membership members, String word) {
        int at = word.indexOf('@');
        if (at >= 0) {
            return new NodeAddress(id(word.substring(0, at)), address(word.substring(at + 1)));
        }
        int id = id(word);
        return members.member(id)
                .orElseThrow(
                        () -> TakhinException.of(ErrorCode.NOT_FOUND, "node " + id + " is not a member of this cluster")
                                .withHint("add its address: " + id + "@HOST:PORT"));
    }
}
