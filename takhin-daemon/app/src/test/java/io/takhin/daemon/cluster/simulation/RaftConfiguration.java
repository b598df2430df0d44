package io.takhin.daemon.cluster.simulation;

import io.takhin.raft.RaftMember;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The members of a Raft group.
 *
 * @param index the index of its log entry, -1 for a replica that knows no members
 * @param oldVoters the previous voters during a joint consensus (Raft §6), otherwise empty
 * @param standbys the ids of the learners that are marked as standbys
 */
record RaftConfiguration(
        long index,
        List<RaftMember> voters,
        List<RaftMember> oldVoters,
        List<RaftMember> learners,
        Set<Integer> standbys) {

    static final RaftConfiguration NONE = new RaftConfiguration(-1, List.of(), List.of(), List.of(), Set.of());

    RaftConfiguration at(long newIndex) {
        return new RaftConfiguration(newIndex, voters, oldVoters, learners, standbys);
    }

    /** A copy in joint consensus with these voters, or without it if there are none. */
    RaftConfiguration from(List<RaftMember> previous) {
        return new RaftConfiguration(index, voters, previous, learners, standbys);
    }

    boolean isJoint() {
        return !oldVoters.isEmpty();
    }

    List<RaftMember> allVoters() {
        return isJoint()
                ? Stream.concat(voters.stream(), oldVoters.stream()).distinct().toList()
                : voters;
    }

    Stream<RaftMember> members() {
        return Stream.concat(allVoters().stream(), learners.stream());
    }

    boolean votes(int node) {
        return has(voters, node) || has(oldVoters, node);
    }

    boolean has(int node) {
        return votes(node) || has(learners, node);
    }

    private static boolean has(List<RaftMember> members, int node) {
        for (var member : members) {
            if (member.id() == node) {
                return true;
            }
        }
        return false;
    }

    boolean isQuorum(IntPredicate agrees) {
        return isMajority(voters, agrees) && (!isJoint() || isMajority(oldVoters, agrees));
    }

    private static boolean isMajority(List<RaftMember> members, IntPredicate agrees) {
        return members.stream().filter(member -> agrees.test(member.id())).count() > members.size() / 2;
    }

    @Override
    public String toString() {
        return voters.stream().map(RaftMember::id).toList()
                + (isJoint() ? " from " + oldVoters.stream().map(RaftMember::id).toList() : "");
    }
}
