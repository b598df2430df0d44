package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.net.BandwidthLimit;
import io.takhin.raft.apply.RaftGroupMachine.Source;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ReplicaCopiesTest {

    private final ReplicaCopies copies =
            new ReplicaCopies(new BandwidthLimit(1L << 30, new CountDownLatch(1)), _ -> true);
    private int sent;
    private final Source source = copies.from(Source.asynchronous(_ -> {
        sent++;
        return () -> new byte[100];
    }));

    @Test
    void sendsARequestAtOnceAndCountsItsReplyWhenItIsUsed() throws IOException {
        // When
        var reply = source.start(new byte[0]);

        // Then
        assertEquals(1, sent);
        assertEquals(0, copies.bytes());
        assertEquals(100, reply.await().length);
        assertEquals(100, copies.bytes());
    }

    @Test
    void anEndedCopyUsesNoEarlierReplyAndSendsNoRequest() {
        // Given
        var reply = source.start(new byte[0]);

        // When
        var _ = copies.end();

        // Then
        assertThrows(IOException.class, reply::await);
        assertThrows(IOException.class, () -> source.query(new byte[0]));
        assertEquals(1, sent);
    }
}
