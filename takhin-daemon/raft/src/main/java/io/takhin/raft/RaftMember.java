package io.takhin.raft;

/**
 * A node as a member of Raft groups.
 *
 * @param id its id, or {@link #UNKNOWN}
 * @param address its Raft address, {@code host:port}
 */
public record RaftMember(int id, String address) {

    /** The id of a node that is known only by its address. */
    public static final int UNKNOWN = -1;

    /** The node at an address, whose id is unknown. */
    public static RaftMember at(String address) {
        return new RaftMember(UNKNOWN, address);
    }
}
