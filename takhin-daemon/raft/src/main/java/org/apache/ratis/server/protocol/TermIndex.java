package org.apache.ratis.server.protocol;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The position of an entry in a Raft log: the term in which it was appended and its index (Raft §5.3).
 *
 * <p>Replaces Ratis's interface of this name. Ratis interns the instances in a map of weak references and looks one up
 * about ten times for each entry, and the garbage collector has to process all of these references
 * (docs/adr/0020-raft-log-files.md).
 */
@NullMarked
public interface TermIndex extends Comparable<TermIndex> {

    /** The position before the first entry. */
    TermIndex INITIAL_VALUE = valueOf(0, RaftLog.INVALID_LOG_INDEX);

    /** The value of a protobuf message in which the field is not set. */
    TermIndex PROTO_DEFAULT = valueOf(0, 0);

    /** An empty array. */
    TermIndex[] EMPTY_ARRAY = {};

    /** The term in which the entry was appended. */
    long getTerm();

    /** The log index. */
    long getIndex();

    /** Converts to protobuf. */
    default TermIndexProto toProto() {
        return TermIndexProto.newBuilder()
                .setTerm(getTerm())
                .setIndex(getIndex())
                .build();
    }

    /** By term, then by index. */
    @Override
    default int compareTo(TermIndex that) {
        int terms = Long.compare(getTerm(), that.getTerm());
        return terms != 0 ? terms : Long.compare(getIndex(), that.getIndex());
    }

    /** Converts from protobuf; null for null. */
    static @Nullable TermIndex valueOf(@Nullable TermIndexProto proto) {
        return proto == null ? null : valueOf(proto.getTerm(), proto.getIndex());
    }

    /** The position of an entry; null for null. */
    static @Nullable TermIndex valueOf(@Nullable LogEntryProto entry) {
        return entry == null ? null : valueOf(entry.getTerm(), entry.getIndex());
    }

    /** The position with this term and index. */
    static TermIndex valueOf(long term, long index) {
        return new Value(term, index);
    }

    /**
     * The only implementation.
     *
     * @param term the term
     * @param index the log index
     */
    record Value(long term, long index) implements TermIndex {

        @Override
        public long getTerm() {
            return term;
        }

        @Override
        public long getIndex() {
            return index;
        }

        @Override
        public String toString() {
            return "(t:" + term + ", i:" + index + ")";
        }
    }
}
