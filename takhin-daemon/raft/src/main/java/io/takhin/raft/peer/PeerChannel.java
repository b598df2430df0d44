package io.takhin.raft.peer;

import io.takhin.common.config.Limit;
import io.takhin.common.net.HandshakeLimit;
import io.takhin.common.net.PortKind;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection between two nodes. The connecting side sends {@link #PREFACE}, and both sides exchange their identities
 * (see {@link PeerHandshake}). Then they send frames, with all numbers big-endian:
 *
 * <pre>u32 bytes that follow | u8 kind | u64 call | message</pre>
 *
 * <p>An answer has the call id of its request. The requesting side assigns the ids, and answers may come in any order.
 * Any thread may write and close; one thread reads. {@link PeerTimer} closes a connection on which a write takes too
 * long.
 */
final class PeerChannel implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

    /**
     * The first bytes of a connection; the last byte is the protocol version. A node sends the oldest version that it
     * accepts, so that earlier releases accept its connections too. New messages need a feature level, not a version.
     */
    static final long PREFACE = 0x7461_6B68_696E_000EL;

    /**
     * The newest version that this release accepts. A version is sent only by releases after the first to accept it.
     */
    private static final long NEWEST_PREFACE = 0x7461_6B68_696E_000EL;

    /**
     * Maximum size of a frame. It is twice the maximum size of an append request, and also limits the largest answer.
     */
    @Limit(of = "Message between nodes", value = "it is not sent, and only its request fails")
    static final int FRAME_BYTES_MAX = 16 << 20;

    /** Length, kind and call id. */
    static final int HEADER_BYTES = Integer.BYTES + Byte.BYTES + Long.BYTES;

    /** The size of a native send buffer. It holds a request with one of the entries that the proposer builds. */
    static final int NATIVE_BYTES = (1 << 20) + (64 << 10);

    private static final int TLS_MS = 5_000;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int ROOM_BYTES = 1024;

    /** A message up to this size fits into the send buffer of every socket. */
    private static final int SMALL_BYTES = 8 << 10;

    private final SocketChannel channel;
    private final PeerSocket socket;
    private final InputStream in;
    private final FrameReader frames;
    private final OutputStream out;
    private final ReentrantLock writing = new ReentrantLock();
    private final PeerTimer watch;
    private volatile long waitingSinceNanos = PeerTimer.NOT_WAITING;
    private @Nullable PeerIdentity caller;

    /**
     * The encoder for large messages. It is created for the first large message, because most connections have none.
     * Guarded by {@link #writing}.
     */
    private @Nullable CodedOutputStream largeCoder;

    private PeerChannel(SocketChannel channel, PeerSocket socket, PeerTimer watch) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        this.channel = channel;
        this.socket = socket;
        this.watch = watch;
        this.in = socket.in();
        this.frames = new FrameReader(in, watch.memory().connection());
        this.out = socket.out();
    }

    /** Connects to a peer within a timeout, and sends this node's identity and the id of the wanted node. */
    static PeerChannel connect(InetSocketAddress address, String wanted, int timeoutMs, PeerTimer watch)
            throws IOException {
        return greet(dial(address, timeoutMs), wanted, timeoutMs, watch);
    }

    private static SocketChannel dial(InetSocketAddress address, int timeoutMs) throws IOException {
        var channel = SocketChannel.open();
        try {
            channel.socket().connect(address, timeoutMs);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static PeerChannel greet(SocketChannel channel, String wanted, int timeoutMs, PeerTimer watch)
            throws IOException {
        try {
            var self = watch.gate().self();
            var claim = new PeerClaim(self.clusterId(), self.nodeId(), RatisForms.nodeId(wanted));
            var secured = PeerSocket.connected(channel.socket(), watch.gate().tls(), claim, timeoutMs);
            var connected = new PeerChannel(channel, secured, watch);
            var greeting = PeerHandshake.toBytes(new PeerHandshake.Greeting(self, wanted));
            connected.write(() -> connected.out.write(ByteBuffer.allocate(Long.BYTES + greeting.length)
                    .putLong(PREFACE)
                    .put(greeting)
                    .array()));
            watch.add(connected);
            return connected;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Makes the other side of a new connection relay it to a peer, within a timeout, and greets that peer as
     * {@link #connect} does. The result replaces this channel, which is closed after a failure.
     */
    PeerChannel relayedTo(RaftMember peer, int timeoutMs) throws IOException {
        try (var _ = new HandshakeLimit(channel, timeoutMs)) {
            write(PeerFrameType.RELAY, 0, ByteBuffer.allocate(Integer.BYTES).putInt(0, peer.id()));
            var refusal = readWelcome().refusal();
            if (!refusal.isEmpty()) {
                throw new HandshakeException(refusal);
            }
            var answer = read();
            answer.release();
            if (answer.kind() != PeerFrameType.ANSWER) {
                throw new IOException("the relay does not reach node " + peer.id() + ": "
                        + PeerFailure.of(answer.body()).getMessage());
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        watch.remove(this);
        return greet(channel, RatisForms.id(peer).toString(), timeoutMs, watch);
    }

    /**
     * Serves a request to relay: connects to an address, answers, and copies bytes in both directions until one side
     * closes its connection or stops reading. No bytes are left in this channel's buffers, because the caller waits for
     * the answer.
     */
    void relay(long call, InetSocketAddress address, int timeoutMs) throws IOException {
        try (var socket = dial(address, timeoutMs);
                var target = new PeerChannel(socket, PeerSocket.plain(socket.socket()), watch)) {
            watch.add(target);
            write(PeerFrameType.ANSWER, call);
            Thread.ofPlatform().daemon().name("takhin-peer-relay").start(() -> target.copyTo(this));
            copyTo(target);
        }
    }

    private void copyTo(PeerChannel other) {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            while (channel.read(buffer.clear()) >= 0) {
                other.write(() -> other.channel.write(buffer.flip()));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("A relayed connection ended");
        } finally {
            close();
            other.close();
        }
    }

    /**
     * Accepts a peer's connection, and reads its identity within the timeout of {@code watch}.
     *
     * @throws PeerProtocolException if it is not a node, or one that this node refuses; a refused node has received the
     *     reason
     */
    static PeerChannel accept(SocketChannel channel, PeerTimer watch) throws IOException {
        var secured = PeerSocket.accepted(channel.socket(), watch.gate(), TLS_MS);
        var accepted = new PeerChannel(channel, secured, watch);
        watch.add(accepted);
        try {
            accepted.waitingSinceNanos = PeerTimer.now();
            long preface = ByteBuffer.wrap(accepted.read(Long.BYTES)).getLong();

            if (preface < PREFACE || preface > NEWEST_PREFACE) {
                accepted.write(() -> accepted.out.write(PortKind.raftAnswer(preface)));
                throw new PeerProtocolException(mismatch(preface));
            }
            var greeting = PeerHandshake.read(accepted.in, PeerHandshake.Greeting.class);
            accepted.waitingSinceNanos = PeerTimer.NOT_WAITING;
            accepted.requireCertificateOf(greeting.from());
            accepted.caller = greeting.from();
            var refusal = watch.gate().checkCaller(greeting.from(), RatisForms.nodeId(greeting.wanted()));
            var welcome =
                    PeerHandshake.toBytes(new PeerHandshake.Welcome(watch.gate().self(), refusal));
            accepted.write(() -> accepted.out.write(welcome));
            if (!refusal.isEmpty()) {
                throw new HandshakeException(refusal);
            }
            return accepted;
        } catch (IOException | RuntimeException e) {
            accepted.close();
            throw e;
        }
    }

    private static String mismatch(long preface) {
        if (preface >>> Byte.SIZE != PREFACE >>> Byte.SIZE) {
            return "not a node of takhin";
        }
        return preface > NEWEST_PREFACE
                ? "a node of a newer release of takhin (protocol " + (preface & 0xFF) + ", expected at most "
                        + (NEWEST_PREFACE & 0xFF) + "): install that release on this node"
                : "a node of an earlier build of takhin (protocol " + (preface & 0xFF) + ", expected at least "
                        + (PREFACE & 0xFF) + "): it can't be a member of this cluster";
    }

    /** The identity of the connecting node. Only a connection that this node has accepted has one. */
    PeerIdentity caller() {
        return Objects.requireNonNull(caller);
    }

    /** Waits for the identity of the other side. Must be called once, before the first frame is read. */
    PeerHandshake.Welcome readWelcome() throws IOException {
        var welcome = PeerHandshake.read(in, PeerHandshake.Welcome.class);
        requireCertificateOf(welcome.from());
        return welcome;
    }

    private void requireCertificateOf(PeerIdentity peer) throws PeerProtocolException {
        if (!socket.isOf(peer.nodeId())) {
            throw new PeerProtocolException("it claims to be node " + peer.nodeId()
                    + ", but has the certificate of node " + socket.node().orElseThrow());
        }
    }

    /** Whether the peer has stopped reading, or has not completed a frame in time. */
    boolean isStalled() {
        long since = waitingSinceNanos;
        return (since != PeerTimer.NOT_WAITING && System.nanoTime() - since > WRITE_NANOS) || frames.isStalled();
    }

    /** Sends a message. On return its bytes are written to the socket, in the order of the calls. */
    void write(PeerFrameType kind, long call, MessageLite message) throws IOException {
        int size = message.getSerializedSize();
        kind.check(size);
        boolean isDirect = size > SMALL_BYTES
                && HEADER_BYTES + size <= NATIVE_BYTES
                && socket.node().isEmpty();
        var buffer = isDirect ? watch.sendBuffers().take() : null;
        if (buffer == null) {
            write(() -> encode(kind, call, message, coder(size)));
            return;
        }
        try {
            encode(kind, call, message, CodedOutputStream.newInstance(buffer));
            buffer.flip();
            write(() -> {
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            });
        } finally {
            watch.sendBuffers().release(buffer);
        }
    }

    private static void encode(PeerFrameType kind, long call, MessageLite message, CodedOutputStream coded)
            throws IOException {
        coded.write(header(kind, call, message.getSerializedSize()));
        message.writeTo(coded);
        coded.flush();
    }

    /** Whether the socket's buffer holds this many bytes, so that writing them does not wait for the peer. */
    boolean canBuffer(long bytes) throws IOException {
        return bytes <= SMALL_BYTES || bytes <= channel.getOption(StandardSocketOptions.SO_SNDBUF);
    }

    /** Sends a frame that consists of these parts, with the same guarantees as for a message. */
    void write(PeerFrameType kind, long call, ByteBuffer... parts) throws IOException {
        int size = Stream.of(parts).mapToInt(ByteBuffer::remaining).sum();
        kind.check(size);
        write(() -> {
            var coded = coder(size);
            coded.write(header(kind, call, size));
            for (var part : parts) {
                // Unlike write(), does not copy the content of a large buffer on the heap.
                coded.writeRawBytes(part.slice());
            }
            coded.flush();
        });
    }

    /**
     * An empty coder for a message. Payloads larger than its buffer bypass it without a copy. Smaller ones must fit:
     * the coder reserves room for the longest encoding of each string. The caller holds the lock.
     */
    private CodedOutputStream coder(int size) {
        if (size + ROOM_BYTES < BUFFER_BYTES) {
            return CodedOutputStream.newInstance(out, size + ROOM_BYTES);
        }
        if (largeCoder == null) {
            largeCoder = CodedOutputStream.newInstance(out, BUFFER_BYTES);
        }
        return largeCoder;
    }

    /** Answers a call with a failure. */
    void fail(long call, Throwable failure) throws IOException {
        write(PeerFrameType.FAILURE, call, ByteBuffer.wrap(PeerFailure.bytes(failure)));
    }

    private interface Write {
        void run() throws IOException;
    }

    private void write(Write write) throws IOException {
        // An interrupted thread would close the connection, which other requests share.
        boolean interrupted = Thread.interrupted();
        writing.lock();
        try {
            waitingSinceNanos = PeerTimer.now();
            write.run();
        } finally {
            waitingSinceNanos = PeerTimer.NOT_WAITING;
            writing.unlock();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static ByteBuffer header(PeerFrameType kind, long call, int size) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(HEADER_BYTES - Integer.BYTES + size)
                .put(kind.code())
                .putLong(call)
                .flip();
    }

    /** Waits for the next frame, which the caller must release. */
    PeerFrame read() throws IOException {
        return frames.read();
    }

    /** Whether more data has arrived after the last frame. */
    boolean hasMore() throws IOException {
        return in.available() > 0;
    }

    private byte[] read(int size) throws IOException {
        var bytes = new byte[size];
        if (in.readNBytes(bytes, 0, size) < size) {
            throw new EOFException("the peer closed the connection");
        }
        return bytes;
    }

    @Override
    public void close() {
        watch.remove(this);
        try {
            channel.close();
        } catch (IOException e) {
            // The connection is no longer usable anyway.
            watch.notClosed(e);
        }
    }
}
