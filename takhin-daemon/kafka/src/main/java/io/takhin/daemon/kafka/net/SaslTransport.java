package io.takhin.daemon.kafka.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.TransportLayer;
import org.jspecify.annotations.Nullable;

/**
 * The transport of a connection during its login. It passes a frame to Kafka's authenticator only when a check of this
 * frame is complete, so that the authenticator never blocks the network thread. Owned by the processor's thread.
 */
final class SaslTransport implements TransportLayer {

    private final TransportLayer transport;
    private final String id;
    private final int bytesMax;
    private final Function<ByteBuffer, CompletableFuture<?>> check;

    private @Nullable NetworkReceive receiving;
    private @Nullable CompletableFuture<?> checking;

    /** A checked frame with its size, until the authenticator has read it. */
    private ByteBuffer checked = ByteBuffer.allocate(0);

    /**
     * Wraps a transport.
     *
     * @param bytesMax the maximum size of a frame
     * @param check starts the check of a frame; if it fails, so does the connection
     */
    SaslTransport(TransportLayer transport, String id, int bytesMax, Function<ByteBuffer, CompletableFuture<?>> check) {
        this.transport = transport;
        this.id = id;
        this.bytesMax = bytesMax;
        this.check = check;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (!checked.hasRemaining() && !receive()) {
            return 0;
        }
        int count = Math.min(target.remaining(), checked.remaining());
        target.put(checked.slice(checked.position(), count));
        checked.position(checked.position() + count);
        return count;
    }

    /** Whether a frame has been received and checked. */
    private boolean receive() throws IOException {
        if (receiving == null) {
            receiving = new NetworkReceive(bytesMax, id);
        }
        if (!receiving.complete()) {
            receiving.readFrom(transport);
            if (!receiving.complete()) {
                return false;
            }
        }
        var frame = receiving.payload().duplicate().rewind();
        if (checking == null) {
            checking = check.apply(frame.asReadOnlyBuffer());
            if (!checking.isDone()) {
                pause(checking);
            }
        }
        if (!checking.isDone()) {
            return false;
        }
        requireSuccess(checking);
        checked = ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                .putInt(frame.remaining())
                .put(frame)
                .flip();
        receiving = null;
        checking = null;
        return true;
    }

    /** Reads nothing until the check is complete. Then the selector finds the connection writable, and tries again. */
    private void pause(CompletableFuture<?> check) {
        transport.removeInterestOps(SelectionKey.OP_READ);
        var key = transport.selectionKey();
        var _ = check.whenComplete((_, _) -> {
            key.interestOpsOr(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            key.selector().wakeup();
        });
    }

    private void requireSuccess(CompletableFuture<?> check) throws IOException {
        transport.removeInterestOps(SelectionKey.OP_WRITE);
        if (check.isCompletedExceptionally()) {
            throw new IOException("login refused", check.exceptionNow());
        }
    }

    @Override
    public long read(ByteBuffer[] targets) throws IOException {
        return read(targets, 0, targets.length);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        throw new UnsupportedOperationException("the authenticator reads into one buffer");
    }

    @Override
    public boolean ready() {
        return transport.ready();
    }

    @Override
    public boolean finishConnect() throws IOException {
        return transport.finishConnect();
    }

    @Override
    public void disconnect() {
        transport.disconnect();
    }

    @Override
    public boolean isConnected() {
        return transport.isConnected();
    }

    @Override
    public SocketChannel socketChannel() {
        return transport.socketChannel();
    }

    @Override
    public SelectionKey selectionKey() {
        return transport.selectionKey();
    }

    @Override
    public void handshake() throws IOException {
        transport.handshake();
    }

    @Override
    public Principal peerPrincipal() throws IOException {
        return transport.peerPrincipal();
    }

    @Override
    public void addInterestOps(int operations) {
        transport.addInterestOps(operations);
    }

    @Override
    public void removeInterestOps(int operations) {
        transport.removeInterestOps(operations);
    }

    @Override
    public boolean isMute() {
        return transport.isMute();
    }

    @Override
    public boolean hasBytesBuffered() {
        return transport.hasBytesBuffered();
    }

    @Override
    public boolean hasPendingWrites() {
        return transport.hasPendingWrites();
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        return transport.transferFrom(file, position, count);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return transport.write(source);
    }

    @Override
    public long write(ByteBuffer[] sources) throws IOException {
        return transport.write(sources);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return transport.write(sources, offset, length);
    }

    @Override
    public boolean isOpen() {
        return transport.isOpen();
    }

    @Override
    public void close() throws IOException {
        transport.close();
    }
}
