package io.takhin.daemon.metadata;

import io.takhin.daemon.core.metadata.ReplicaAssignment;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Encodes a topic's replica assignment within its map entry. {@link EntryCodec} describes the format. */
final class AssignmentCodec {

    private static final int CONTINUATION_BIT = 0x80;
    private static final int LOW_BITS = 7;

    private AssignmentCodec() {}

    static void write(DataOutputStream out, ReplicaAssignment assignment) throws IOException {
        var nodes = assignment.nodes();
        out.writeInt((int) nodes.stream().filter(ids -> !ids.isEmpty()).count());
        int before = 0;
        for (int partition = 0; partition < nodes.size(); partition++) {
            if (!nodes.get(partition).isEmpty()) {
                ByteUtils.writeUnsignedVarint(partition - before, out);
                ByteUtils.writeUnsignedVarint(nodes.get(partition).size(), out);
                for (int id : nodes.get(partition)) {
                    ByteUtils.writeUnsignedVarint(id, out);
                }
                before = partition;
            }
        }
    }

    static ReplicaAssignment read(DataInputStream in, int partitions) throws IOException {
        var nodes = new ArrayList<List<Integer>>();
        long partition = 0;
        int names = 0;
        for (int left = in.readInt(); left > 0; left--) {
            partition += Integer.toUnsignedLong(readVarint(in));
            int count = readVarint(in);
            if (partition < nodes.size() || partition >= partitions) {
                throw new IOException("invalid assignment of partition " + partition + " of " + partitions);
            }
            if (count < 1 || count > ReplicaAssignment.ASSIGNED_NODES_MAX - names) {
                throw new IOException("invalid assignment to " + count + " nodes after " + names);
            }
            names += count;
            while (nodes.size() < partition) {
                nodes.add(List.of());
            }
            var ids = new ArrayList<Integer>(count);
            for (int n = 0; n < count; n++) {
                ids.add(readVarint(in));
            }
            nodes.add(ids);
        }
        return new ReplicaAssignment(nodes);
    }

    private static int readVarint(DataInputStream in) throws IOException {
        int number = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += LOW_BITS) {
            int next = in.readUnsignedByte();
            number |= (next & (CONTINUATION_BIT - 1)) << shift;
            if ((next & CONTINUATION_BIT) == 0) {
                return number;
            }
        }
        throw new IOException("invalid varint of more than five bytes");
    }
}
