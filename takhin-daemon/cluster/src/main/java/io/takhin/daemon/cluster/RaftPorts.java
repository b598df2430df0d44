package io.takhin.daemon.cluster;

import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.metadata.MetadataStore;
import java.time.Clock;
import java.util.function.Supplier;

/**
 * Dependencies of the backend, which closes the stores.
 *
 * @param metadata the store that the metadata is materialised in
 * @param logs the partition logs, not open yet
 * @param rules the known topic configs
 * @param faults receives failures that the node can't recover from
 * @param clock the source of the timestamps in entries
 * @param self this node with its current addresses
 * @param condition the current condition of this node
 * @param space refuses writes when the disk is too full
 * @param capacity the number of partitions that this process can host
 * @param producerState the limit on the memory of the producers that partitions remember
 * @param retention the records that retention must not delete yet
 * @param version the version of this program
 */
public record RaftPorts(
        MetadataStore metadata,
        ReplicaStore logs,
        TopicConfigRules rules,
        FaultHandler faults,
        Clock clock,
        Supplier<ClusterView.Node> self,
        Supplier<NodeCondition> condition,
        FreeSpaceGuard space,
        PartitionCapacity capacity,
        StateLimit producerState,
        RetentionLimit retention,
        String version) {}
