package io.takhin.daemon.protocol;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;

/**
 * Reads a request with a limited number of fields. Kafka's codec creates an object of about 50 bytes for each element,
 * which may take only one byte in the request. It also allocates lists with the declared size if at least as many bytes
 * remain. This class limits the objects by counting fields, and the lists by reporting fewer remaining bytes.
 */
public final class BoundedReadable implements Readable {

    /** Estimated memory for each field, including the objects of the request, the handler and the response. */
    public static final long FIELD_BYTES = 100;

    private final ByteBufferAccessor bytes;
    private final int fieldsMax;
    private int fieldsLeft;

    /** Reads a buffer; throws {@link InvalidRequestException} at the first field beyond the limit. */
    public BoundedReadable(ByteBuffer buffer, int fieldsMax) {
        this.bytes = new ByteBufferAccessor(buffer);
        this.fieldsMax = fieldsMax;
        this.fieldsLeft = fieldsMax;
    }

    /** Number of fields read. A long text or array counts as several, so that this covers its bytes. */
    public int fields() {
        return fieldsMax - fieldsLeft;
    }

    @Override
    public byte readByte() {
        count();
        return bytes.readByte();
    }

    @Override
    public short readShort() {
        count();
        return bytes.readShort();
    }

    @Override
    public int readInt() {
        count();
        return bytes.readInt();
    }

    @Override
    public long readLong() {
        count();
        return bytes.readLong();
    }

    @Override
    public double readDouble() {
        count();
        return bytes.readDouble();
    }

    @Override
    public byte[] readArray(int length) {
        count(1 + (int) (length / FIELD_BYTES));
        return bytes.readArray(length);
    }

    @Override
    public int readUnsignedVarint() {
        count();
        return bytes.readUnsignedVarint();
    }

    @Override
    public ByteBuffer readByteBuffer(int length) {
        count();
        return bytes.readByteBuffer(length);
    }

    @Override
    public int readVarint() {
        count();
        return bytes.readVarint();
    }

    @Override
    public long readVarlong() {
        count();
        return bytes.readVarlong();
    }

    /** An upper bound for the number of elements in a list. */
    @Override
    public int remaining() {
        return Math.min(bytes.remaining(), fieldsLeft);
    }

    @Override
    public Readable slice() {
        return new BoundedReadable(bytes.buffer().slice(), fieldsLeft);
    }

    private void count() {
        count(1);
    }

    private void count(int fields) {
        fieldsLeft -= fields;
        if (fieldsLeft < 0) {
            throw new InvalidRequestException("the request has too many fields");
        }
    }
}
