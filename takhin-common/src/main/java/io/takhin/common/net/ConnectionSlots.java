package io.takhin.common.net;

import static java.util.Comparator.comparingInt;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the open connections of one or several listeners, in total and from each address.
 *
 * <p>A connection is idle while it waits for its client, from the start until the listener says otherwise. At a limit,
 * a new connection replaces an idle one: the longest idle connection of the address with the most idle connections. So
 * silent connections can't keep out others. If none is idle, the new one is refused. Thread-safe.
 *
 * @param <S> what all connections from an address have in common
 */
public final class ConnectionSlots<S> {

    private final Supplier<S> newShared;

    /** Guarded by {@code this}, like all mutable fields. */
    private final Map<InetAddress, Address<S>> addresses = new HashMap<>();

    private int max;
    private int perAddressMax;
    private int open;

    /** The connections from an address. */
    private static final class Address<S> {
        private final S shared;
        private final SequencedSet<Slot<S>> idle = new LinkedHashSet<>();
        private int open;

        private Address(S shared) {
            this.shared = shared;
        }
    }

    /**
     * Creates limits.
     *
     * @param newShared creates what connections from a new address have in common
     */
    public ConnectionSlots(int max, int perAddressMax, Supplier<S> newShared) {
        this.newShared = newShared;
        change(max, perAddressMax);
    }

    /** Changes the limits. Existing connections stay open. */
    public final synchronized void change(int newMax, int newPerAddressMax) {
        max = newMax;
        perAddressMax = newPerAddressMax;
    }

    /** The maximum number of connections. */
    public synchronized int max() {
        return max;
    }

    /** The maximum number of connections from one address. */
    public synchronized int perAddressMax() {
        return perAddressMax;
    }

    /** The number of open connections. */
    public synchronized int open() {
        return open;
    }

    /** The address with the most connections, and their number; empty without connections. */
    public synchronized Optional<Map.Entry<InetAddress, Integer>> busiest() {
        return addresses.entrySet().stream()
                .max(comparingInt(entry -> entry.getValue().open))
                .map(entry -> Map.entry(entry.getKey(), entry.getValue().open));
    }

    /**
     * Registers a new connection, which is idle; empty if it is refused.
     *
     * @param close closes the connection; called by the thread that accepts the one that replaces it
     */
    public Optional<Slot<S>> acquire(InetAddress address, Runnable close) {
        @Nullable Slot<S> replaced = null;
        Slot<S> slot;
        synchronized (this) {
            var known = addresses.get(address);
            if (known != null && known.open >= perAddressMax) {
                replaced = known.idle.isEmpty() ? null : known.idle.getFirst();
            } else if (open >= max) {
                replaced = longestIdle();
            }
            if (replaced != null) {
                release(replaced);
            } else if (open >= max || (known != null && known.open >= perAddressMax)) {
                return Optional.empty();
            }
            slot = new Slot<>(
                    this, address, addresses.computeIfAbsent(address, _ -> new Address<>(newShared.get())), close);
            slot.from.open++;
            slot.from.idle.add(slot);
            open++;
        }
        if (replaced != null) {
            replaced.close.run();
        }
        return Optional.of(slot);
    }

    private @Nullable Slot<S> longestIdle() {
        return addresses.values().stream()
                .filter(address -> !address.idle.isEmpty())
                .max(comparingInt(address -> address.idle.size()))
                .map(address -> address.idle.getFirst())
                .orElse(null);
    }

    private void release(Slot<S> slot) {
        if (!slot.released) {
            slot.released = true;
            open--;
            slot.from.open--;
            slot.from.idle.remove(slot);
            if (slot.from.open == 0) {
                addresses.remove(slot.address, slot.from);
            }
        }
    }

    /**
     * A registered connection.
     *
     * @param <S> what all connections from an address have in common
     */
    public static final class Slot<S> implements AutoCloseable {
        private final ConnectionSlots<S> slots;
        private final InetAddress address;
        private final Address<S> from;
        private final Runnable close;
        private boolean released;

        private Slot(ConnectionSlots<S> slots, InetAddress address, Address<S> from, Runnable close) {
            this.slots = slots;
            this.address = address;
            this.from = from;
            this.close = close;
        }

        /** The client's address. */
        public InetAddress address() {
            return address;
        }

        /** What all connections from this address have in common. */
        public S shared() {
            return from.shared;
        }

        /** Sets whether the connection waits for its client from now on. */
        public void idle(boolean isIdle) {
            synchronized (slots) {
                from.idle.remove(this);
                if (isIdle && !released) {
                    from.idle.add(this);
                }
            }
        }

        /** Whether the connection was closed or replaced. */
        public boolean isReleased() {
            synchronized (slots) {
                return released;
            }
        }

        /** Unregisters the connection. Idempotent. */
        @Override
        public void close() {
            synchronized (slots) {
                slots.release(this);
            }
        }
    }
}
