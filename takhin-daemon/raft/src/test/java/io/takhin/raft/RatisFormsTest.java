package io.takhin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RatisFormsTest {

    @Test
    void membersHaveOneFormEach() {
        for (var member : new RaftMember[] {new RaftMember(0, "db0:7000"), new RaftMember(12, "[::1]:7000")}) {
            assertEquals(member, RatisForms.member(RatisForms.peer(member)));
        }
        assertEquals(
                RaftMember.UNKNOWN,
                RatisForms.member(RatisForms.peer(RaftMember.at("db1:7000"))).id());
        for (var text : new String[] {"", "n", "n-1", "nobody", "at-n1:7000", "12", "n99999999999"}) {
            assertEquals(RaftMember.UNKNOWN, RatisForms.nodeId(text), text);
        }
    }
}
