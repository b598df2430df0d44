package io.takhin.raft.peer;

import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.Descriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/**
 * Counts the objects in a protocol buffer before it is parsed: an empty message takes two bytes on the wire and about
 * fifty on the heap, so 16 MiB of them would fill it.
 */
final class MessageObjects {

    /**
     * Maximum number of objects in an entry or a heartbeat. A joint configuration names each member twice, with its id
     * and its address.
     */
    static final int PART_MAX = 2 * 3 * PeerLimits.MEMBERS_MAX + 16;

    /** Maximum number of objects in any message. An append request is a heartbeat with entries. */
    static final int MAX = (1 + PeerLimits.ENTRIES_MAX) * PART_MAX;

    /** Heap used per parsed object, in bytes. */
    static final int HEAP_BYTES = 64;

    /** Messages up to this size are parsed without a check. */
    private static final int SMALL_BYTES = 4 << 10;

    private MessageObjects() {}

    /**
     * Returns the number of objects in a message, or 0 for a small one.
     *
     * @throws IOException if there are more than {@code max}, or the message is malformed
     */
    static int check(byte[] body, Parser<?> parser, int max) throws IOException {
        int count = body.length > SMALL_BYTES && parser.parsePartialFrom(ByteString.EMPTY) instanceof Message message
                ? count(CodedInputStream.newInstance(body), message.getDescriptorForType())
                : 0;
        if (count > max) {
            throw new PeerProtocolException("a message with " + count + " parts; the limit is " + max);
        }
        return count;
    }

    private static int count(CodedInputStream in, Descriptor type) throws IOException {
        int count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (hasLength && field != null && field.getJavaType() == JavaType.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count += 1 + count(in, field.getMessageType());
                in.popLimit(outer);
            } else {
                // A number in a known field needs no object; an unknown field is kept as one.
                count += hasLength || field == null ? 1 : 0;
                in.skipField(tag);
            }
        }
        return count;
    }
}
