package io.takhin.daemon.cluster.simulation;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.PlacementMachine;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What it takes for a cluster to be balanced, checked against the Raft logs and files on its machines instead of its
 * planner.
 */
record Balance(SimulatedCluster cluster) {

    private static final long LARGE_BYTES = 50 << 20;

    /** Why the cluster is not balanced; empty if it is. */
    Optional<String> problem() {
        var control = cluster.metadata().control();
        if (control.change() != null
                || control.placement().isSplitting()
                || !control.drained().stream().noneMatch(this::isMember)) {
            return Optional.of("a change is in progress");
        }
        return Stream.of(
                        metadataProblem().stream(),
                        cluster.partitions().stream().flatMap(partition -> problem(partition).stream()),
                        cluster.voters().stream().flatMap(member -> problem(member).stream()),
                        control.placed().stream().flatMap(group -> problem(group).stream()))
                .flatMap(problems -> problems)
                .findFirst();
    }

    /** With three racks or more, the metadata must survive the loss of each. */
    private Optional<String> metadataProblem() {
        var members = cluster.voters();
        return members.stream()
                .map(SimulatedMachine::rack)
                .filter(rack -> !rack.isEmpty() && racks(members) >= 3)
                .filter(rack -> cluster.lacksMajorityWithout(
                        cluster.metadataGroup(), machine -> machine.rack().equals(rack)))
                .findFirst()
                .map(rack -> "the metadata needs rack " + rack);
    }

    private boolean isMember(int node) {
        return cluster.voters().contains(cluster.machine(node));
    }

    private List<SimulatedMachine> voters(int group) {
        var voters = cluster.configuration(cluster.dataGroup(group), machine -> !machine.isGone())
                .orElse(RaftConfiguration.NONE);
        return cluster.machines(machine -> voters.votes(machine.id()));
    }

    private Optional<String> problem(PartitionId partition) {
        var voters = voters(cluster.groupOf(partition).orElseThrow());
        int wanted = cluster.metadata().topic(partition.topicId()).orElseThrow().replicationFactor();
        if (voters.size() < Math.min(wanted, cluster.hosts())
                || voters.size() > Math.max(wanted, PlacementMachine.REPLICAS)
                || !voters.stream().allMatch(SimulatedMachine::isServing)) {
            return Optional.of(cluster.name(partition) + " has " + voters.size() + " replicas, and needs " + wanted);
        }
        return racks(voters) < Math.min(voters.size(), racks(cluster.voters()))
                ? Optional.of(cluster.name(partition) + " is in " + racks(voters) + " racks only")
                : Optional.empty();
    }

    /**
     * A data group must not outlive its topics, and must not keep two partitions together that each exceed the share of
     * a node.
     */
    private Optional<String> problem(DataGroupPlacement group) {
        var metadata = cluster.metadata();
        int nodes = cluster.voters().size();
        int chosen = metadata.control().placement().dataGroups();
        var alike = metadata.control().placed().stream()
                .filter(other -> other.replicas() == group.replicas())
                .toList();
        if (alike.size() > Math.max(2 * nodes, chosen)
                || (metadata.partitionsIn(group.group()) == 0
                        && metadata.control().placed().size() > 1
                        && (group.replicas() != PlacementMachine.REPLICAS || alike.size() > Math.max(nodes, chosen)))) {
            return Optional.of("data-" + group.group() + " is one data group too many");
        }
        long share = alike.stream().flatMapToLong(this::sizes).sum() / nodes;
        return group.replicas() < nodes
                        && sizes(group)
                                        .filter(size -> size > Math.max(share, LARGE_BYTES))
                                        .count()
                                > 1
                ? Optional.of("data-" + group.group() + " has several large partitions")
                : Optional.empty();
    }

    private LongStream sizes(DataGroupPlacement group) {
        return cluster.leader(cluster.dataGroup(group.group())).stream()
                .flatMapToLong(leader -> cluster.metadata()
                        .partitionsOf(group.group())
                        .mapToLong(cluster.machine(leader.id()).backend()::sizeBytes));
    }

    private static long racks(List<SimulatedMachine> machines) {
        return machines.stream()
                .map(machine -> machine.rack().isEmpty() ? "of " + machine.id() : machine.rack())
                .distinct()
                .count();
    }

    private Optional<String> problem(SimulatedMachine member) {
        var groups = IntStream.range(0, cluster.metadata().dataGroups())
                .filter(group -> member.raftLog(cluster.dataGroup(group)).isPresent())
                .boxed()
                .toList();
        var placed = cluster.metadata().control();
        if (groups.isEmpty()
                && placed.placed().stream()
                                .mapToInt(DataGroupPlacement::replicas)
                                .sum()
                        >= cluster.voters().size()) {
            return Optional.of("node " + member.id() + " has no share");
        }
        return groups.stream()
                .filter(group -> (!voters(group).contains(member)
                        || placed.placed(group)
                                .filter(known -> known.has(member.id()))
                                .isEmpty()))
                .findFirst()
                .map(group -> "node " + member.id() + " keeps its replica of data-" + group);
    }
}
