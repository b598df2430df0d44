package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.Futures;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * The session of a member with this node: the partitions that it reads, so that requests name only changes. It also
 * keeps every share partition loaded of which the member may have records, until it ends. Owned by the share thread.
 */
final class ShareSession {

    private final String group;
    private final String member;

    /**
     * The address that opened the session. The memory of the session, and of the share partitions that it loads, is
     * charged to this address.
     */
    private final InetAddress address;

    private final LedPartitions partitions;
    private final LockMemory memory;
    private final Set<PartitionId> fetched = new LinkedHashSet<>();
    private final Map<PartitionId, LedPartition> held = new HashMap<>();

    /** The partitions that the member has read since it last added them. */
    private final Set<PartitionId> checked = new HashSet<>();

    private String connectionId;
    private int nextEpoch;
    private long countedBytes;
    private boolean closed;

    ShareSession(
            String group,
            String member,
            String connectionId,
            InetAddress address,
            LedPartitions partitions,
            LockMemory memory) {
        this.group = group;
        this.member = member;
        this.connectionId = connectionId;
        this.address = address;
        this.partitions = partitions;
        this.memory = memory;
    }

    String group() {
        return group;
    }

    String member() {
        return member;
    }

    String connectionId() {
        return connectionId;
    }

    boolean isClosed() {
        return closed;
    }

    /** Starts again without partitions, perhaps on another connection. The member keeps its locks. */
    void restart(String newConnectionId) {
        connectionId = newConnectionId;
        nextEpoch = ShareRequestMetadata.INITIAL_EPOCH;
        fetched.clear();
        checked.clear();
    }

    /** Accepts the epoch of a request if it is the next one. */
    boolean advance(int epoch) {
        boolean isNext = epoch == nextEpoch;
        if (isNext) {
            nextEpoch = ShareRequestMetadata.nextEpoch(epoch);
        }
        return isNext;
    }

    /** Changes the partitions. Returns false if there is no memory for them; the session must then be closed. */
    boolean update(Collection<PartitionId> added, Collection<PartitionId> forgotten) {
        fetched.addAll(added);
        for (var id : forgotten) {
            fetched.remove(id);
            checked.remove(id);
            var partition = held.get(id);
            if (partition != null && !partition.isCurrent()) {
                held.remove(id);
                partition.releaseHold();
            }
        }
        long bytes = LockMemory.SESSION_BYTES
                + 2L * (group.length() + member.length())
                + (long) LockMemory.ENTRY_BYTES * Math.max(fetched.size(), held.size());
        if (bytes > countedBytes && !memory.tryAdd(address, bytes - countedBytes)) {
            return false;
        }
        if (bytes < countedBytes) {
            memory.release(address, countedBytes - bytes);
        }
        countedBytes = bytes;
        return true;
    }

    /** The partitions to read. Each request starts with another one, so that none is starved. */
    List<PartitionId> rotated() {
        var all = new ArrayList<>(fetched);
        Collections.rotate(all, -nextEpoch);
        return all;
    }

    /** The share partition for a partition that this node leads. Empty if there is no memory to load it. */
    Optional<LedPartition> partition(String topic, PartitionId id) {
        var found = partitions.find(group, id);
        if (checked.add(id)) {
            found.ifPresent(LedPartition::check);
        }
        var current = found.or(() -> partitions.load(group, topic, id, address));
        current.ifPresent(LedPartition::hold);
        var previous = current.isPresent() ? held.put(id, current.get()) : held.remove(id);
        if (previous != null) {
            previous.releaseHold();
        }
        return current;
    }

    /** Releases the member's records. Completes when that is stored, or has failed. */
    CompletableFuture<?> close() {
        closed = true;
        memory.release(address, countedBytes);
        countedBytes = 0;
        var released = Futures.each(held.values(), partition -> partition.release(member));
        held.values().forEach(LedPartition::releaseHold);
        held.clear();
        return released;
    }
}
