package io.takhin.raft.apply;

import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The replicated state of one Raft group, which the daemon implements. {@link RaftGroupStateMachine} calls its methods
 * one at a time, unless their documentation says otherwise. Applying must be deterministic and total: every entry, even
 * an invalid one, gives a next state and a reply that are the same on every replica. A refusal is a reply, not an
 * exception.
 */
public interface RaftGroupMachine {

    /**
     * Applies a committed entry and returns the reply. The buffer is valid only during the call, and may be changed
     * unless it is read-only.
     */
    byte[] apply(long term, long index, ByteBuffer entry);

    /**
     * Whether the files include everything that was applied since the newest snapshot. Otherwise the Raft log must be
     * kept from that snapshot on.
     */
    boolean isWhole();

    /** Tries to recover offline parts. Runs concurrently with {@link #apply}, on one thread at a time. */
    void recover(History history);

    /** Fetches the newest snapshot on the disk of another replica. Blocks. */
    Snapshot newestSnapshot(Source peer) throws IOException;

    /** Captures the state between two entries; must be fast. */
    Captured capture();

    /** Replaces the state by that of a snapshot whose last entry has this index. */
    void load(long index, byte[] body) throws IOException;

    /**
     * Replaces the state by {@code body} and copies the data that it refers to from the leader. After an exception the
     * state is incomplete, until another call resumes the installation or {@link #abandonInstall} ends it.
     */
    void install(long index, byte[] body, Source leader) throws IOException;

    /** Restores the state from before an incomplete {@link #install}; the next entry follows that state. */
    void abandonInstall() throws IOException;

    /** State at one index. */
    interface Captured {
        /** Syncs the files that the body refers to. */
        void flush() throws IOException;

        /** The content of the snapshot. */
        byte[] body();

        /** Called when the snapshot is on disk; data that only the previous one needed can be deleted. */
        void durable() throws IOException;
    }

    /** The state and entries that a group can recover from. */
    interface History {

        /** The newest snapshot on disk. */
        Optional<Snapshot> snapshot();

        /** The index of the last applied entry. */
        long applied();

        /**
         * The entry at an index; empty if that entry was not passed to the machine.
         *
         * @throws IOException if the Raft log no longer has it
         */
        Optional<Entry> entry(long index) throws IOException;

        /** The group's other members. */
        List<Source> peers();

        /**
         * Runs a step between two entries.
         *
         * @throws IOException if the step fails, or can't run soon
         */
        void exclusively(Step step) throws IOException;
    }

    /**
     * An entry as it was applied.
     *
     * @param bytes its content
     */
    record Entry(long term, ByteBuffer bytes) {}

    /** A step to run between two entries. */
    @FunctionalInterface
    interface Step {
        /** Runs the step. */
        void run() throws IOException;
    }

    /** Another node's replica of the same Raft group, from which snapshots and records can be fetched. */
    @FunctionalInterface
    interface Source {
        /** Sends a request and blocks until its reply arrives or a timeout expires. */
        byte[] query(byte[] query) throws IOException;

        /** Starts a request, so that the caller can do other work meanwhile. The reply may be ignored. */
        default Reply start(byte[] query) {
            return () -> query(query);
        }

        /** A source whose requests are sent by {@code start}, which does not wait for the reply. */
        static Source asynchronous(Function<byte[], Reply> start) {
            return new Source() {
                @Override
                public byte[] query(byte[] query) throws IOException {
                    return start(query).await();
                }

                @Override
                public Reply start(byte[] query) {
                    return start.apply(query);
                }
            };
        }

        /** The reply to a request. */
        @FunctionalInterface
        interface Reply {
            /** Blocks as {@link Source#query} does. Called at most once. */
            byte[] await() throws IOException;
        }
    }
}
