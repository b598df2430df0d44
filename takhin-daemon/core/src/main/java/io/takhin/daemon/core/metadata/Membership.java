package io.takhin.daemon.core.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members of a cluster, by id.
 *
 * @param learners the members that replicate the logs without a vote
 */
public record Membership(List<NodeAddress> voters, List<NodeAddress> learners) {

    private static final Comparator<NodeAddress> BY_ID = Comparator.comparingInt(NodeAddress::id);

    /** Copies and sorts the lists, so that equal memberships are equal. */
    public Membership {
        voters = voters.stream().sorted(BY_ID).toList();
        learners = learners.stream().sorted(BY_ID).toList();
    }

    /** The number of votes needed for a decision. */
    public int quorum() {
        return voters.size() / 2 + 1;
    }

    /** Whether a node is a voter. */
    public boolean votes(int id) {
        return voters.stream().anyMatch(node -> node.id() == id);
    }

    /** A member with this id. */
    public Optional<NodeAddress> member(int id) {
        return all().filter(node -> node.id() == id).findFirst();
    }

    /** All members. */
    public Stream<NodeAddress> all() {
        return Stream.concat(voters.stream(), learners.stream());
    }

    /** A copy with another voter, which is no longer a learner. */
    public Membership withVoter(NodeAddress node) {
        var rest = without(node.id());
        return new Membership(plus(rest.voters, node), rest.learners);
    }

    /** A copy with another learner, which is no longer a voter. */
    public Membership withLearner(NodeAddress node) {
        var rest = without(node.id());
        return new Membership(rest.voters, plus(rest.learners, node));
    }

    /** A copy in which the given nodes are voters. Ids of non-members are ignored. */
    public Membership withVotes(Set<Integer> ids) {
        return withVoters(node -> votes(node.id()) || ids.contains(node.id()));
    }

    /** A copy in which the given nodes are learners. Ids of non-members are ignored. */
    public Membership withoutVotes(Set<Integer> ids) {
        return withVoters(node -> votes(node.id()) && !ids.contains(node.id()));
    }

    private Membership withVoters(Predicate<NodeAddress> votes) {
        return new Membership(
                all().filter(votes).toList(), all().filter(votes.negate()).toList());
    }

    /** A copy without a node. */
    public Membership without(int id) {
        return new Membership(
                voters.stream().filter(node -> node.id() != id).toList(),
                learners.stream().filter(node -> node.id() != id).toList());
    }

    /**
     * The next membership on the way to a goal, in which at most one node has gained or lost its vote. Voters are added
     * before others are removed.
     */
    public Membership towards(Membership goal) {
        var steps = Stream.concat(
                        goal.voters.stream().filter(node -> !votes(node.id())).map(this::withVoter),
                        voters.stream().filter(node -> !goal.votes(node.id())).map(node -> without(node.id())))
                .toList();
        return steps.size() > 1 ? steps.getFirst() : goal;
    }

    private static List<NodeAddress> plus(List<NodeAddress> nodes, NodeAddress node) {
        var more = new ArrayList<>(nodes);
        more.add(node);
        return more;
    }
}
