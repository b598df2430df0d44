package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft group with one member, whose own log decides what is committed. */
class CommitsTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(5, 6));
    private static final int AWAIT_TIMEOUT_S = 20;

    @TempDir
    private Path directory;

    private RaftServer server;
    private RaftServerImpl division;

    @BeforeEach
    void start() throws IOException {
        server = SingleServer.create(directory, RaftGroup.valueOf(GROUP, SingleServer.PEER), new BaseStateMachine() {
            @Override
            public CompletableFuture<Message> applyTransaction(TransactionContext context) {
                return CompletableFuture.completedFuture(Message.EMPTY);
            }
        });
        server.start();
        division = (RaftServerImpl) server.getDivision(GROUP);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void answersARequestOnlyAfterItIsRegisteredAsPending() throws Exception {
        // Given: a leader
        assertTrue(write(0).isSuccess());
        long committed = division.getRaftLog().getLastCommittedIndex();

        // When: the entry is synced while the appending thread still holds the monitor
        CompletableFuture<RaftClientReply> answer;
        var monitor = division;
        synchronized (monitor) {
            answer = submit(1);
            var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_TIMEOUT_S);
            while (division.getRaftLog().getFlushIndex() <= committed && System.nanoTime() < deadline) {
                Thread.onSpinWait();
            }

            // Then
            assertEquals(committed + 1, division.getRaftLog().getFlushIndex());
            assertEquals(committed, division.getRaftLog().getLastCommittedIndex());
            assertFalse(answer.isDone());
        }
        assertTrue(answer.get(AWAIT_TIMEOUT_S, TimeUnit.SECONDS).isSuccess());
    }

    private RaftClientReply write(long call) throws Exception {
        var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_TIMEOUT_S);
        RaftClientReply reply;
        do {
            reply = submit(call).get(AWAIT_TIMEOUT_S, TimeUnit.SECONDS);
        } while (!reply.isSuccess() && System.nanoTime() < deadline);
        return reply;
    }

    private CompletableFuture<RaftClientReply> submit(long call) throws IOException {
        return division.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(division.getId())
                .setGroupId(GROUP)
                .setCallId(call)
                .setMessage(Message.valueOf("x"))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }
}
