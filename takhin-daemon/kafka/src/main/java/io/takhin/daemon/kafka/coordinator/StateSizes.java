package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.coordinator.ClientAllowances.Client;
import io.takhin.daemon.memory.StateLimit;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Counts the memory of a coordinator's state on this node and refuses requests that would enlarge it beyond the limit.
 *
 * <p>Any node may have to take over the partitions of all others. So each node may use the part of the limit that
 * corresponds to the partitions that it leads, and together they stay within what one node can hold. Thread-safe.
 */
public final class StateSizes {

    private final CoordinatorTopic topic;
    private final StateLimit limit;
    private final RecordMemory memory;
    private final Map<Integer, PartitionSizes> partitions = new ConcurrentHashMap<>();
    private final AtomicLong usedBytes = new AtomicLong();
    private final TimedReservations reservations = new TimedReservations();
    private final ClientAllowances allowances = new ClientAllowances();

    /** Creates the accounting of a coordinator without state. */
    public StateSizes(CoordinatorTopic topic, StateLimit limit, RecordMemory memory) {
        this.topic = topic;
        this.limit = limit;
        this.memory = memory;
        limit.count(() -> usedBytes.get() + reservations.bytes(), this::ownPart);
    }

    private double ownPart() {
        return topic.state()
                .map(TopicState::partitionCount)
                .map(all -> (double) partitions.size() / all)
                .orElse(1.0);
    }

    /** Starts to count a partition that is being loaded. */
    void begin(int partition) {
        end(partition);
        partitions.put(partition, new PartitionSizes(memory));
    }

    /** Discards the count of a partition that is no longer loaded. */
    void end(int partition) {
        var sizes = partitions.remove(partition);
        if (sizes != null) {
            usedBytes.addAndGet(-sizes.bytes());
        }
    }

    /** Counts records that were loaded or appended. No other call for the same partition may run concurrently. */
    void count(int partition, MemoryRecords records) {
        var sizes = partitions.get(partition);
        if (sizes != null) {
            for (var batch : records.batches()) {
                usedBytes.addAndGet(sizes.count(batch));
            }
        }
    }

    /**
     * Checks during a load that the state still fits the heap.
     *
     * @throws StateTooLargeException if it doesn't
     */
    void checkLoad(TopicPartition name) {
        if (limit.isExhausted()) {
            limit.notLoaded(name.toString());
            throw new StateTooLargeException(name + " is not loaded, because its state does not fit the heap");
        }
    }

    /** Called when a partition is loaded. */
    void loaded(TopicPartition name) {
        limit.loaded(name.toString());
    }

    /**
     * What a request adds to the state.
     *
     * @param owner the consumer group or transactional id
     * @param bytes by how much the state can grow, at most
     * @param isUpdate whether the request only replaces state; evaluated only at the limit
     * @param client who is charged for a new owner near the limit; empty if the request can't create an owner
     */
    public record Growth(String owner, long bytes, BooleanSupplier isUpdate, Optional<Client> client) {

        /** The growth by a request that needs an existing owner. */
        public Growth(String owner, long bytes, BooleanSupplier isUpdate) {
            this(owner, bytes, isUpdate, Optional.empty());
        }
    }

    /**
     * Passes on a request, or refuses it if it would enlarge the state beyond the limit. Its memory is reserved until
     * the answer, because its records are counted by then.
     */
    public <T> CompletableFuture<T> admit(
            Growth growth, Supplier<CompletableFuture<T>> request, Supplier<? extends T> refusal) {
        if (!tryReserve(growth)) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        CompletableFuture<T> answer;
        try {
            answer = request.get();
        } catch (RuntimeException e) {
            reservations.add(growth.owner, -growth.bytes);
            throw e;
        }
        var _ = answer.whenComplete((_, _) -> reservations.add(growth.owner, -growth.bytes));
        return answer;
    }

    private boolean tryReserve(Growth growth) {
        // The limit is 0 while no partition is loaded. So refuse only if the owner's partition was loaded throughout
        // the check.
        var sizes = partitionOf(growth.owner);
        boolean ownerFits = limit.allowsOwner(growth.bytes, () -> bytes(growth.owner));
        if (!ownerFits || !limit.allows(growth.bytes, true)) {
            // If the partition is not loaded on this node, pass the request on: the coordinator refuses it anyway.
            boolean allowed = sizes.isEmpty()
                    || (sizes.get().hasOwner(growth.owner)
                            ? (ownerFits && limit.allows(growth.bytes, false)) || growth.isUpdate.getAsBoolean()
                            : ownerFits && takeFromReserve(growth));
            if (!allowed && sizes.equals(partitionOf(growth.owner))) {
                limit.refused(growth.owner);
                return false;
            }
        } else if (!limit.isLarge()) {
            allowances.renew();
        }
        reservations.add(growth.owner, growth.bytes);
        return true;
    }

    private boolean takeFromReserve(Growth growth) {
        return growth.client.isPresent()
                && limit.allowsFromReserve(growth.bytes)
                && allowances.take(growth.client.get(), growth.bytes, limit.bytesMax());
    }

    private long bytes(String owner) {
        return partitionOf(owner).map(sizes -> sizes.bytes(owner)).orElse(0L) + reservations.bytes(owner);
    }

    /**
     * Reserves memory for state that the coordinator holds without a record, or whose record it writes later.
     *
     * @param name the part of the owner's state; replaces an earlier reservation for the same part
     * @param time how long to reserve the memory: until the coordinator has removed the state or written its record
     */
    public void reserve(String owner, String name, long bytes, Duration time) {
        reservations.reserve(owner, name, bytes, time);
    }

    /** Whether there is any state of an owner. */
    public boolean hasOwner(String owner) {
        return partitionOf(owner).filter(sizes -> sizes.hasOwner(owner)).isPresent();
    }

    /** Whether a record would replace one of the same key that is at least as large. */
    public boolean isUpdate(String owner, byte[] key, byte[] value) {
        return partitionOf(owner).filter(sizes -> sizes.isUpdate(key, value)).isPresent();
    }

    /** How long unused state is kept now, see {@link StateLimit#slidingExpiry}. */
    public Duration expiry(Duration usual) {
        return limit.slidingExpiry(usual);
    }

    /** Whether the state is so large that even requests that usually replace state are refused. */
    public boolean isExhausted() {
        return limit.isExhausted();
    }

    private Optional<PartitionSizes> partitionOf(String owner) {
        var number = topic.partitionFor(owner);
        return number.isPresent() ? Optional.ofNullable(partitions.get(number.getAsInt())) : Optional.empty();
    }
}
