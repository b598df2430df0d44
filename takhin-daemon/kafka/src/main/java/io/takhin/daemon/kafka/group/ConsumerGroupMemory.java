package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.coordinator.RecordMemory;
import java.nio.ByteBuffer;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;

/** The memory that Kafka's group coordinator needs for the state in its records, as measured. */
final class ConsumerGroupMemory implements RecordMemory {

    /** A committed offset without its strings. */
    static final int OFFSET_BYTES = 250;

    private static final int OTHER_BYTES = 500;

    /**
     * The heap size of an assignment relative to its record. An assigned partition takes 4 bytes in a record, but on
     * the heap it takes a boxed number in a set and another in a map of epochs.
     */
    private static final int ASSIGNMENT_FACTOR = 20;

    /** Metadata and assignments of members are stored as they are, with objects around them. */
    private static final int MEMBER_FACTOR = 2;

    @Override
    public int bytes(ByteBuffer key, ByteBuffer value) {
        short type = key.getShort(key.position());
        int size = key.remaining() + value.remaining();
        if (type == CoordinatorRecordType.OFFSET_COMMIT.id()
                || type == CoordinatorRecordType.LEGACY_OFFSET_COMMIT.id()) {
            return OFFSET_BYTES + size;
        }
        boolean isAssignment = type == CoordinatorRecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER.id()
                || type == CoordinatorRecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT.id()
                || type == CoordinatorRecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER.id()
                || type == CoordinatorRecordType.STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT.id();
        if (type == CoordinatorRecordType.SHARE_GROUP_STATE_PARTITION_METADATA.id()
                || type == CoordinatorRecordType.SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER.id()
                || type == CoordinatorRecordType.SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT.id()) {
            return OTHER_BYTES + size * ASSIGNMENT_FACTOR;
        }
        return OTHER_BYTES + size * (isAssignment ? ASSIGNMENT_FACTOR : MEMBER_FACTOR);
    }
}
