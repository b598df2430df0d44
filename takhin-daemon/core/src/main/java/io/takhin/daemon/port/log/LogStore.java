package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * All partition logs of a node, in one directory owned by one process. Thread-safe; changes of one partition must not
 * be called concurrently.
 */
public interface LogStore extends AutoCloseable {

    /** Whether there are logs on disk. May be called before {@link #open}. */
    boolean hasLogs() throws IOException;

    /**
     * Takes over the logs of these topics. Each keeps the valid batches that follow its manifest. A log that lacks
     * synced records or belongs to another cluster is damaged, which does not fail this call. Records on disk that
     * belong to none of the topics stay where they are, and are reported.
     *
     * @throws IOException if a log can't be opened; the message names it and the next step, and the store is unusable
     */
    void open(String clusterId, Collection<TopicState> topics, Progress progress) throws IOException;

    /** Adds the missing logs of a topic. Each gets its files with its first record. */
    void create(TopicState topic);

    /** The log of a partition, if this node has it. */
    Optional<PartitionLog> log(PartitionId partition);

    Set<PartitionId> partitions();

    /** Makes the start offsets of all logs durable. */
    void syncStartOffsets() throws IOException;

    /** Applies a topic's configs to its logs. */
    void configure(TopicState topic);

    /** Deletes a topic's logs: from this store immediately, from disk after the file delete delay. */
    void delete(TopicState topic) throws IOException;

    /** Flushes the logs, stores their manifests, and closes all files. */
    @Override
    void close() throws IOException;

    /** Receives the progress of a long opening. */
    @FunctionalInterface
    interface Progress {
        /** Called on any thread after each log: {@code done} of {@code total} are open. */
        void opened(int done, int total);
    }
}
