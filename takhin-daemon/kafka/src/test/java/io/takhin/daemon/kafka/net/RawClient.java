package io.takhin.daemon.kafka.net;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A Kafka client that can send valid requests or arbitrary bytes. */
public final class RawClient implements AutoCloseable {

    /** Its client id. */
    public static final String ID = "raw";

    private final Socket socket;
    private final DataInputStream in;

    /** Connects. */
    public RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Uses an open connection. */
    public RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Sends a request without waiting for the response. */
    public void send(AbstractRequest request, int correlationId) throws IOException {
        var header = new RequestHeader(request.apiKey(), request.version(), ID, correlationId);
        var body = request.serializeWithHeader(header);
        var frame = ByteBuffer.allocate(4 + body.remaining());
        frame.putInt(body.remaining()).put(body);
        sendBytes(frame.array());
    }

    /** Sends a request in any version, including those that Kafka's clients don't use. */
    public void send(ApiKeys key, short version, ApiMessage data, int correlationId) throws IOException {
        var header = new RequestHeader(key, version, ID, correlationId);
        var body = RequestUtils.serialize(header.data(), header.headerVersion(), data, version);
        sendBytes(ByteBuffer.allocate(4 + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array());
    }

    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** The frame of the next response, starting with the correlation id. */
    public ByteBuffer receive() throws IOException {
        var frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    /** Parses the response to a request of this API and version. */
    public static AbstractResponse parse(ByteBuffer frame, ApiKeys key, short version, int correlationId) {
        return AbstractResponse.parseResponse(frame, new RequestHeader(key, version, ID, correlationId));
    }

    /** Closes the sending half of the connection. */
    public void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Whether the server has closed the connection without sending a response. */
    public boolean closedByServer() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException e) {
            return true;
        }
    }

    /** Closes the sending half, and reads until the server closes the connection. */
    public void awaitEnd() throws IOException {
        try {
            socket.shutdownOutput();
            while (in.read() >= 0) {
                // A response: the frame was valid by chance.
            }
        } catch (SocketException e) {
            // The connection was reset, because it was closed with bytes in flight.
            close();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
