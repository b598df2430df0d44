package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The cluster's id, nodes and leader.")
public record ClusterInfo(
        @Doc("The cluster's id; empty before it is assigned.")
        String clusterId,

        @Doc("The version of the answering node.") String version,
        @Doc("The id of the answering node.") String nodeId,

        @Doc("The id of the metadata leader; absent when there is none.") @Nullable
        String leader,

        @Doc("Whether records are replicated by Raft.") boolean consensus,
        @Doc("Whether the answering node is ready.") boolean ready,
        @Doc("The nodes.") List<NodeInfo> nodes,
        @Doc("The number of topics, without internal ones.") int topics,
        @Doc("The number of their partitions.") int partitions,

        @Doc("The feature level of the cluster.") int featureLevel,

        @Doc("Broker configs that were set at run time, for all nodes or for one.")
        List<NodeConfig> configs,

        @Doc("The security protocol of the answering node's Kafka listener: plaintext, ssl, sasl-plaintext or"
                + " sasl-ssl.")
        String kafkaProtocol) {

    /** Copies the lists. */
    public ClusterInfo {

        nodes = List.copyOf(nodes);
        configs = List.copyOf(configs);
    }

    /** A copy without a leader. */
    public ClusterInfo leaderless() {
        return new ClusterInfo(
                clusterId,
                version,
                nodeId,
                null,
                consensus,
                ready,
                nodes,
                topics,
                partitions,
                featureLevel,
                configs,
                kafkaProtocol);
    }

    @Doc("No parameters.")
    public record Request() {}
}
