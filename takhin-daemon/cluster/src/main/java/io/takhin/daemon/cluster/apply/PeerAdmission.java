package io.takhin.daemon.cluster.apply;

/**
 * The answer to an initial voter that asks whether it may take part.
 *
 * @param admitted whether no other incarnation of the node is known
 * @param reason why it was refused, empty otherwise
 * @param advice the next step for the operator, empty if the node has to be added like any new node
 * @param clusterId the cluster that the answering node belongs to, empty if it does not know it yet
 * @param dataGroups the number of data groups with which the cluster begins, 0 if it does not know it yet
 */
public record PeerAdmission(boolean admitted, String reason, String advice, String clusterId, int dataGroups) {

    /** The node may take part. */
    public static final PeerAdmission GRANTED = new PeerAdmission(true, "", "", "", 0);

    /** Refused; the node has to be added like any new node. */
    public static PeerAdmission refused(String reason) {
        return refused(reason, "");
    }

    /** Refused, with the next step for the operator. */
    public static PeerAdmission refused(String reason, String advice) {
        return new PeerAdmission(false, reason, advice, "", 0);
    }

    /** A copy with the id and the initial number of data groups of the cluster. */
    public PeerAdmission in(String cluster, int groups) {
        return new PeerAdmission(admitted, reason, advice, cluster, groups);
    }
}
