package io.takhin.daemon.cluster.apply;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log of one group, in place of Ratis. Each node has the beginning of the leader's, and the beginning of that
 * on its disk; a new leader takes back what it lacks, which no majority had.
 */
final class SimulatedRaft {

    static final int NONE = -1;

    /**
     * An entry.
     *
     * @param term its term
     * @param bytes what the machine is given; null for a leader's first, which is none of the machine's business
     */
    record Entry(long term, @Nullable ByteBuffer bytes) {}

    private final Random random;
    private final List<Entry> entries = new ArrayList<>();
    /** Who waits for the reply to an entry. */
    private final Map<Long, Consumer<byte[]>> callers = new HashMap<>();

    private final PlantedBug bug;
    /** By node: how many entries it has, how many of them on disk, and how many of these it has purged. */
    private final int[] received;

    private final int[] synced;
    private final int[] purged;
    /** By node: how many entries it has confirmed to the leader. */
    private final int[] matched;

    private int committed;
    private long term;
    private int leader = NONE;

    SimulatedRaft(Random random, int nodes, PlantedBug bug) {
        this.random = random;
        this.bug = bug;
        this.received = new int[nodes];
        this.synced = new int[nodes];
        this.matched = new int[nodes];
        this.purged = new int[nodes];
    }

    int leader() {
        return leader;
    }

    int committed() {
        return committed;
    }

    /** Whether the leader no longer has the next entry that a node needs. */
    boolean lagsTooFar(int node) {
        return leader != NONE && received[node] < purged[leader];
    }

    /** The index of the last entry that a node may apply. */
    long applicable(int node) {
        return Math.min(committed, synced[node]) - 1L;
    }

    Entry entry(int node, long index) throws IOException {
        if (index < purged[node] || index >= received[node]) {
            throw new IOException("the Raft log no longer has entry " + index);
        }
        return entries.get((int) index);
    }

    /** One of the nodes leads from now on, if a majority of them lets it. Nobody hears of entries proposed before. */
    void elect(List<Integer> alive) {
        leader = NONE;
        if (alive.isEmpty()) {
            return;
        }
        int candidate = alive.get(random.nextInt(alive.size()));
        long votes = alive.stream()
                .filter(node -> received[node] <= received[candidate])
                .count();
        if (2 * votes <= received.length) {
            return;
        }
        leader = candidate;
        term++;
        callers.clear();
        int last = received[candidate];
        CommittedHistory.check(last >= committed, "the simulation lost a committed entry");
        entries.subList(last, entries.size()).clear();
        for (int node = 0; node < received.length; node++) {
            received[node] = Math.min(received[node], last);
            synced[node] = Math.min(synced[node], last);
        }
        Arrays.fill(matched, 0);
        append(new Entry(term, null));
    }

    /** Whoever led does not any more. */
    void depose(int node) {
        if (leader == node) {
            leader = NONE;
            callers.clear();
        }
    }

    /** Puts an entry into the leader's log; {@code caller} hears of the reply if the leader stays. */
    void propose(ByteBuffer entry, Consumer<byte[]> caller) {
        callers.put((long) entries.size(), caller);
        append(new Entry(term, entry));
    }

    private void append(Entry entry) {
        entries.add(entry);
        received[leader] = entries.size();
    }

    /**
     * Sends a node what it lacks, or some of it. It writes this to its disk if there is room, sooner or later; the
     * leader may send it again meanwhile.
     */
    void replicate(int node, boolean hasRoom) {
        if (leader == NONE || lagsTooFar(node)) {
            return;
        }
        int missing = entries.size() - received[node];
        if (missing > 0) {
            received[node] += 1 + random.nextInt(missing);
        }
        if (hasRoom && random.nextInt(4) > 0) {
            synced[node] = received[node];
        }
        boolean early = bug == PlantedBug.REPEATED_ENTRIES_CONFIRMED && random.nextInt(4) == 0;
        matched[node] = early ? received[node] : synced[node];
        var sorted = matched.clone();
        Arrays.sort(sorted);
        int majority = sorted[(matched.length - 1) / 2];
        // Raft §5.4.2: an entry of an earlier term is committed by one of this term.
        if (majority > committed && entries.get(majority - 1).term == term) {
            committed = majority;
        }
    }

    /** A node loses the entries that it has not synced. */
    void lose(int node) {
        received[node] = synced[node];
    }

    /** The reply to an entry is known on a node. */
    void replied(int node, long index, byte[] reply) {
        if (node == leader) {
            var caller = callers.remove(index);
            if (caller != null) {
                caller.accept(reply);
            }
        }
    }

    /** The entries up to this one are no longer needed on a node. */
    void purge(int node, long index) {
        purged[node] = Math.max(purged[node], (int) Math.min(index + 1, synced[node]));
    }

    /** A node has a snapshot in place of the entries up to this one. */
    void installSnapshot(int node, long index) {
        if (received[node] <= index) {
            received[node] = (int) index + 1;
            synced[node] = received[node];
            purged[node] = (int) index + 1;
        }
    }
}
