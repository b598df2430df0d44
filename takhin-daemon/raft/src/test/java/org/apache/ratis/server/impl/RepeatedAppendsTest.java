package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogWriting;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose leader sends entries again because it did not get the answer (Raft §5.3). */
class RepeatedAppendsTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));
    private static final int AWAIT_TIMEOUT_S = 20;
    private static final int WRONG_ANSWER_MS = 300;
    private static final int STEPS = 2_000;

    @TempDir
    private Path directory;

    private RaftServer server;
    private RaftServerImpl division;

    @BeforeEach
    void start() throws Exception {
        // A member that is joining, so that it never becomes a candidate.
        server = SingleServer.create(directory, RaftGroup.valueOf(GROUP), new BaseStateMachine());
        server.start();
        division = (RaftServerImpl) server.getDivision(GROUP);
        assertEquals(0, await(send(1, 0)).getMatchIndex());
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void isAnsweredOnceTheEntriesAreOnDisk() throws Exception {
        // Given
        var disk = hangWith(entry(1, 1));

        // When
        var first = send(1, 2);
        var repeated = send(1, 2);

        // Then
        assertThrows(TimeoutException.class, () -> repeated.get(WRONG_ANSWER_MS, TimeUnit.MILLISECONDS));
        disk.countDown();
        assertEquals(2, await(repeated).getMatchIndex());
        assertEquals(AppendResult.SUCCESS, await(first).getResult());
        assertEquals(2, division.getRaftLog().getFlushIndex());
    }

    @Test
    void isNotConfirmedIfTheDiskRefusedTheEntries() throws Exception {
        // Given: the term is known, but its entries need a new file, which can't be created
        await(division.appendEntriesAsync(request(2).build()));
        var files = directory.resolve(GROUP.getUuid().toString()).resolve("current");
        Files.move(files, files.resolveSibling("gone"));
        assertThrows(ExecutionException.class, () -> await(send(2, 1)));
        Files.move(files.resolveSibling("gone"), files);

        // When
        var repeated = send(2, 1);

        // Then
        assertThrows(ExecutionException.class, () -> await(repeated));
        assertEquals(0, division.getRaftLog().getFlushIndex());
    }

    @Test
    void neverConfirmsMoreThanTheDiskHas() throws Exception {
        long seed = Long.getLong("takhin.seed", 42);
        var random = new Random(seed);
        // The leader's log: the term of each entry
        var terms = new ArrayList<>(List.of(1L));
        var answers = new ArrayList<CompletableFuture<AppendEntriesReplyProto>>();
        var disk = new CountDownLatch(0);
        // The last entry that a majority of other nodes has
        int committed = 0;
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(10) == 0) {
                disk.countDown();
                for (var answer : answers) {
                    assertEquals(AppendResult.SUCCESS, await(answer).getResult(), "seed " + seed);
                }
                answers.clear();
                if (random.nextBoolean()) {
                    // A new leader that lacks the last entries
                    long newer = terms.getLast() + 1;
                    terms.subList(committed + 1 + random.nextInt(terms.size() - committed), terms.size())
                            .clear();
                    terms.add(newer);
                    await(send(terms, terms.size() - 1));
                } else {
                    terms.add(terms.getLast());
                    disk = hangWith(entry(terms.getLast(), terms.size() - 1));
                }
            } else {
                int first = Math.max(1, terms.size() - random.nextInt(5));
                for (int more = random.nextInt(3); more > 0 || first == terms.size(); more--) {
                    terms.add(terms.getLast());
                }
                answers.add(send(terms, first).thenApply(this::checked));
                if (random.nextInt(10) == 0) {
                    committed = terms.size() - 1;
                    var heartbeat = request(terms.getLast()).setLeaderCommit(committed);
                    answers.add(send(heartbeat).thenApply(this::checked));
                }
            }
        }
        disk.countDown();
        for (var answer : answers) {
            await(answer);
        }

        // Then
        for (int index = 0; index < terms.size(); index++) {
            var entry = division.getRaftLog().getTermIndex(index);
            assertEquals(TermIndex.valueOf(terms.get(index), index), entry, "seed " + seed);
        }
    }

    private AppendEntriesReplyProto checked(AppendEntriesReplyProto answer) {
        long synced = division.getRaftLog().getFlushIndex();
        assertTrue(
                answer.getFollowerCommit() <= synced,
                () -> answer.getFollowerCommit() + " committed, " + synced + " synced");
        assertTrue(
                answer.getMatchIndex() <= synced, () -> answer.getMatchIndex() + " confirmed, " + synced + " synced");
        return answer;
    }

    /** Appends an entry, after which the thread that writes the log hangs, as in a sync of a slow disk. */
    private CountDownLatch hangWith(LogEntryProto entry) throws InterruptedException {
        var disk = new CountDownLatch(1);
        var hangs = new CountDownLatch(1);
        Thread.ofPlatform()
                .name("takhin-test-disk")
                .start(() -> LogWriting.inCallerThread(() -> {
                    var _ = division.getRaftLog()
                            .append(List.of(entry))
                            .getLast()
                            .thenRun(() -> {
                                hangs.countDown();
                                awaitOpened(disk);
                            });
                }));
        assertTrue(hangs.await(AWAIT_TIMEOUT_S, TimeUnit.SECONDS));
        return disk;
    }

    private static void awaitOpened(CountDownLatch latch) {
        try {
            assertTrue(latch.await(AWAIT_TIMEOUT_S, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> send(long term, long index) {
        var request = request(term).addEntries(entry(term, index));
        if (index > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(index - 1));
        }
        return send(request);
    }

    /** Sends the leader's entries from {@code first} on. */
    private CompletableFuture<AppendEntriesReplyProto> send(List<Long> terms, int first) {
        var request = request(terms.getLast())
                .setPreviousLog(TermIndexProto.newBuilder()
                        .setTerm(terms.get(first - 1))
                        .setIndex(first - 1));
        for (int index = first; index < terms.size(); index++) {
            request.addEntries(entry(terms.get(index), index));
        }
        return send(request);
    }

    private CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto.Builder request) {
        try {
            return division.appendEntriesAsync(request.build());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static AppendEntriesRequestProto.Builder request(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("n2"))
                        .setReplyId(SingleServer.PEER.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .setInitializing(true);
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.emptyClientId().toByteString())
                        .setCallId(index))
                .build();
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(AWAIT_TIMEOUT_S, TimeUnit.SECONDS);
    }
}
