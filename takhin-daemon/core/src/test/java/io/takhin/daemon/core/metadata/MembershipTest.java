package io.takhin.daemon.core.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MembershipTest {

    private static final int NODES = 5;

    @Test
    void reachesEachGoalByChangingOneVoterAtATime() {
        for (int from = 1; from < 1 << NODES; from++) {
            for (int to = 1; to < 1 << NODES; to++) {
                var members = voters(from);
                for (int left = Integer.bitCount(from ^ to); left > 0; left--) {
                    var next = members.towards(voters(to));
                    assertEquals(1, Integer.bitCount(bits(members) ^ bits(next)), members + " to " + next);
                    members = next;
                }
                assertEquals(voters(to), members);
            }
        }
    }

    private static Membership voters(int bits) {
        return new Membership(
                IntStream.range(0, NODES)
                        .filter(id -> (bits & (1 << id)) != 0)
                        .mapToObj(id -> new NodeAddress(id, "db" + id + ":7000"))
                        .toList(),
                List.of());
    }

    private static int bits(Membership members) {
        return members.voters().stream().mapToInt(node -> 1 << node.id()).sum();
    }
}
