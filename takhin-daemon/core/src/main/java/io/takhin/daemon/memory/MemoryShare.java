package io.takhin.daemon.memory;

import java.util.Locale;

/**
 * The kinds of data that clients and other nodes can put on the heap, each with the percentage of the heap that it may
 * use. A second number is the percentage on a node with a Kafka listener for TLS. They add up to 90 %; the rest is for
 * the node itself, plain connections and short-lived objects. Queued appends have no share: their bytes belong to
 * requests, which are counted until they are answered. Kinds that end with {@code STATE} are kept for hours or days,
 * see {@link StateLimit}.
 */
public enum MemoryShare {
    /** Requests of Kafka clients, from their first byte until they are answered. Mirrors take their shares from it. */
    KAFKA_REQUESTS(13, 11),
    /**
     * Records that are validated or decoded with a schema. One at a time may exceed this, up to a quarter of the heap.
     */
    DECODING(2),
    /** The buffers of the TLS connections of Kafka clients. */
    TLS_CONNECTIONS(0, 20),
    /** Responses of the sources of mirrors, until their records are appended. Large ones are outside the heap. */
    MIRROR_RESPONSES(3),
    /** Transactional producers that mirrors bring to the logs. */
    MIRROR_PRODUCERS(4),
    /** Messages between nodes while they are received. */
    PEER_MESSAGES(6),
    /** Partitions in the fetch sessions of consumers. */
    FETCH_SESSIONS(2),
    /** Requests of the admin RPC, parsed, and large replies, until they are sent. */
    ADMIN_REQUESTS(3, 2),
    /** Batches of produce streams, from their first byte until they are acknowledged. */
    PRODUCE_STREAMS(3, 2),
    /** Large batches of consume streams, and the records that searches decompress. */
    CONSUME_STREAMS(3, 2),
    /** A batch that is compacted or recompressed, in up to three copies. A larger one may exceed this with one copy. */
    COMPACTION(12, 6),
    /** Consumer groups: their members and committed offsets. */
    GROUP_STATE(8, 6),
    /** Share sessions, and the locks on the records that share groups have in flight. */
    SHARE_LOCKS(3, 2),
    /** The stored delivery state of share groups. */
    SHARE_STATE(2),
    /** Transactional ids. */
    TRANSACTION_STATE(3),
    /** Idempotent producers that the partitions remember. */
    PRODUCER_STATE(10),
    /** What a node keeps for every partition. */
    PARTITIONS(10),
    /** The logs that are open. They may also use the unused part of {@link #PARTITIONS}. */
    OPEN_LOGS(10, 4);

    private final int percent;
    private final int percentWithTls;

    MemoryShare(int percent) {
        this(percent, percent);
    }

    MemoryShare(int percent, int percentWithTls) {
        this.percent = percent;
        this.percentWithTls = percentWithTls;
    }

    /** The name of its pool in metrics. */
    public String poolName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** This share's percentage of the heap, on a node with or without TLS and mirrors. */
    public int percent(boolean tls, boolean mirrors) {
        int own = tls ? percentWithTls : percent;
        return switch (this) {
            case MIRROR_RESPONSES, MIRROR_PRODUCERS -> mirrors ? own : 0;
            case KAFKA_REQUESTS ->
                own - MIRROR_RESPONSES.percent(tls, mirrors) - MIRROR_PRODUCERS.percent(tls, mirrors);
            default -> own;
        };
    }
}
