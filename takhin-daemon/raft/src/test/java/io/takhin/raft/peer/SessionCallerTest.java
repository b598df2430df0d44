package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.raft.RatisForms;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.junit.jupiter.api.Test;

class SessionCallerTest {

    private final PeerGate gate = PeerGate.open(PeerFixture.member(1));
    private final SessionCaller member = new SessionCaller(PeerFixture.member(2), gate, PeerFixture.SILENT);
    private final SessionCaller stranger =
            new SessionCaller(PeerIdentity.joining(2, "127.0.0.1:1"), gate, PeerFixture.SILENT);

    @Test
    void aMemberSpeaksForItselfOnly() {
        assertDoesNotThrow(() -> member.check(from(2)));
        assertThrows(PeerProtocolException.class, () -> member.check(from(3)));
        assertThrows(PeerProtocolException.class, () -> member.check(RaftRpcRequestProto.getDefaultInstance()));
        assertDoesNotThrow(() -> member.check(message(PeerMessage.Kind.PROPOSAL, "an entry")));
    }

    @Test
    void aNodeWithoutAClusterOnlyAsksForItsStatus() {
        assertThrows(PeerRefusalException.class, () -> stranger.check(from(2)));
        assertDoesNotThrow(() -> stranger.check(message(PeerMessage.Kind.QUERY, "?")));
        assertThrows(PeerRefusalException.class, () -> stranger.check(message(PeerMessage.Kind.QUERY, "the records?")));
        for (var kind : List.of(PeerMessage.Kind.PROPOSAL, PeerMessage.Kind.CALL)) {
            assertThrows(PeerRefusalException.class, () -> stranger.check(message(kind, "?")));
        }
        assertThrows(PeerRefusalException.class, stranger::requireMember);
    }

    private static RaftRpcRequestProto from(int node) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisForms.id(node).toByteString())
                .build();
    }

    private static PeerMessage message(PeerMessage.Kind kind, String text) {
        return new PeerMessage(kind, new UUID(1, 2), ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
}
