package io.takhin.raft.group;

import io.takhin.raft.group.Submitted.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JavaUtils;

/**
 * Submits to this node's own replica, which must lead. Appends to the log on the caller's thread, which fixes the
 * order. Ratis reports the same exception for a request that it never appended and for one that it appended before it
 * lost leadership. So this class tracks the append itself: a failure is a refusal only if the request was not appended.
 */
public final class LocalSubmitter {

    private static final long TIMEOUT_S = 30;

    private final Supplier<RaftServer> server;
    private final RaftGroupId group;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final ConcurrentMap<Long, Call> open = new ConcurrentHashMap<>();

    /** An unanswered request. */
    private static final class Call {
        private final long sentNanos = System.nanoTime();
        private final CompletableFuture<RaftClientReply> answer = new CompletableFuture<>();
        private volatile boolean appended;
    }

    /** A submitter for a group of a server, which may not exist yet. */
    public LocalSubmitter(RaftGroupId group, Supplier<RaftServer> server) {
        this.server = server;
        this.group = group;
    }

    /** Whether this submitter sent a request. */
    public boolean isOwn(RaftClientRequest request) {
        return clientId.equals(request.getClientId());
    }

    /** Called before a request is appended; ignores the requests of others. */
    public void appending(RaftClientRequest request) {
        if (isOwn(request)) {
            var call = open.get(request.getCallId());
            if (call != null) {
                call.appended = true;
            }
        }
    }

    /**
     * Fails requests that are older than the timeout; to be called every few seconds. A timer per request would wake up
     * a thread for each.
     */
    public void failExpired() {
        long now = System.nanoTime();
        open.values().forEach(call -> {
            if (now - call.sentNanos > TimeUnit.SECONDS.toNanos(TIMEOUT_S)) {
                call.answer.completeExceptionally(new TimeoutException());
            }
        });
    }

    /**
     * Submits an entry. Entries submitted sequentially by one thread keep their order. Completes within a timeout. The
     * buffer must never change: the log keeps it.
     */
    public CompletableFuture<Submitted> submit(ByteBuffer entry) {
        long number = calls.incrementAndGet();
        var call = new Call();
        open.put(number, call);
        send(number, entry, call.answer);
        return call.answer.handle((reply, failure) -> {
            open.remove(number);
            return failure == null ? outcome(reply, call.appended) : failed(failure, call.appended);
        });
    }

    private void send(long number, ByteBuffer entry, CompletableFuture<RaftClientReply> answer) {
        try {
            var division = server.get().getDivision(group);
            var request = RaftClientRequest.newBuilder()
                    .setClientId(clientId)
                    .setServerId(division.getId())
                    .setGroupId(group)
                    .setCallId(number)
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                    .setType(RaftClientRequest.writeRequestType())
                    .build();
            // The public method passes through two more threads and waits for the append in between.
            var _ = ((RaftClientAsynchronousProtocol) division)
                    .submitClientRequestAsync(request)
                    .whenComplete((reply, failure) -> {
                        if (failure == null) {
                            answer.complete(reply);
                        } else {
                            answer.completeExceptionally(JavaUtils.unwrapCompletionException(failure));
                        }
                    });
        } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private static Submitted outcome(RaftClientReply reply, boolean appended) {
        return reply.isSuccess()
                ? new Submitted.Applied(reply.getMessage().getContent().toByteArray())
                : refused(reply.getException(), appended);
    }

    private static Submitted failed(Throwable failure, boolean appended) {
        var cause = failure.getCause() == null ? failure : failure.getCause();
        if (failure instanceof TimeoutException) {
            return new Submitted.Unknown("no majority answered within " + TIMEOUT_S + " s");
        }
        return cause instanceof RaftException raft
                ? refused(raft, appended)
                : !appended
                        ? new Submitted.Refused(Reason.NOT_READY, String.valueOf(cause.getMessage()))
                        : new Submitted.Unknown(String.valueOf(cause.getMessage()));
    }

    private static Submitted refused(RaftException e, boolean appended) {
        if (appended) {
            return new Submitted.Unknown("leadership changed before the answer: " + e.getMessage());
        }
        return e instanceof ResourceUnavailableException
                ? new Submitted.Refused(Reason.OVERLOADED, "too many requests in flight; try again")
                : new Submitted.Refused(Reason.NOT_LEADER, "this node is not the leader: " + e.getMessage());
    }
}
