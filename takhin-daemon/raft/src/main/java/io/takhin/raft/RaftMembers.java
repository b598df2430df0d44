package io.takhin.raft;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members of a Raft group.
 *
 * @param standbys the ids of the learners that are standbys: former voters that the cluster has demoted
 */
public record RaftMembers(List<RaftMember> voters, List<RaftMember> learners, Set<Integer> standbys) {

    /** Copies the collections. */
    public RaftMembers {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        standbys = Set.copyOf(standbys);
    }

    /** The voters, then the learners. */
    public List<RaftMember> all() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }
}
