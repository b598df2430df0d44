package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of one data group's Raft, with members that change one at a time (Ongaro, 2014, §4.1), around the real
 * {@link DataMachine}. An entry carries the state after it, so a log is its last entry.
 */
final class SimulatedRaftGroup {

    /** The end of a log. */
    record Entry(long term, long index, DataGroupImage image, Voters voters) {

        static Entry none(int group) {
            return new Entry(0, -1, DataGroupImage.empty(group), new Voters(-1, List.of()));
        }

        boolean isBefore(Entry other) {
            return term != other.term ? term < other.term : index < other.index;
        }
    }

    /** The replica on one node's disk. */
    static final class Replica {
        Entry last;

        /** When its copy of the records is complete, 0 if the leader has not begun to add it. */
        long copiedAtMs;

        Replica(Entry last) {
            this.last = last;
        }
    }

    private record Pending(Entry entry, Runnable committed) {}

    final int number;
    private final SimulatedPlacement cluster;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long term;
    private @Nullable SimulatedHost leader;
    private Entry committed;

    SimulatedRaftGroup(int number, Entry first, SimulatedPlacement cluster) {
        this.number = number;
        this.cluster = cluster;
        this.committed = first;
        this.term = first.term;
    }

    Optional<SimulatedHost> leader() {
        return Optional.ofNullable(leader).filter(host -> host.isUp() && host.replica(number) != null);
    }

    long term() {
        return term;
    }

    Entry committed() {
        return committed;
    }

    /** The end of the leader's log. */
    Entry last() {
        return leader().orElseThrow().replica(number).last;
    }

    boolean isIdle() {
        return leader().isPresent() && pending.isEmpty();
    }

    /** Appends an entry; {@code answer} runs when it is committed in this term, and else never. */
    void propose(ByteBuffer bytes, Consumer<DataMachine.Reply> answer) {
        if (leader().isPresent()) {
            var last = last();
            var applied = DataMachine.apply(last.image, term, last.index + 1, bytes.duplicate());
            assertNull(applied.fault());
            append(new Entry(term, last.index + 1, applied.image(), last.voters), () -> answer.accept(applied.reply()));
        }
    }

    void changeMembers(List<Integer> members) {
        var last = last();
        append(new Entry(term, last.index + 1, last.image, new Voters(last.index + 1, members)), () -> {});
    }

    private void append(Entry entry, Runnable whenCommitted) {
        leader().orElseThrow().replica(number).last = entry;
        pending.add(new Pending(entry, whenCommitted));
    }

    /** Elects a leader if there is none; otherwise some followers get its log. */
    void progress(Random random) {
        if (leader().isEmpty()
                || !isMajority(last().voters, reachable(last().voters).count())) {
            elect(random);
            return;
        }
        var last = last();
        reachable(last.voters).filter(_ -> random.nextInt(4) > 0).forEach(replica -> replica.last = last);
        while (!pending.isEmpty() && isMajority(last.voters, holders(last.voters, pending.peek().entry))) {
            var next = pending.remove();
            committed = next.entry;
            next.committed.run();
        }
    }

    /** The number of voters that have an entry on their disks. */
    long holders(Voters voters, Entry entry) {
        return voters.nodes().stream()
                .map(id -> cluster.host(id).replica(number))
                .filter(replica -> replica != null && !replica.last.isBefore(entry))
                .count();
    }

    private Stream<Replica> reachable(Voters voters) {
        return voters.nodes().stream()
                .map(cluster::host)
                .filter(SimulatedHost::isUp)
                .map(host -> host.replica(number))
                .filter(Objects::nonNull);
    }

    static boolean isMajority(Voters voters, long count) {
        return count > voters.nodes().size() / 2;
    }

    /** Ends the leadership, as a transfer or a timeout does. */
    void elect(Random random) {
        leader = null;
        pending.clear();
        var candidates = new ArrayList<>(cluster.hosts().stream()
                .filter(host -> host.isUp() && host.replica(number) != null)
                .toList());
        Collections.shuffle(candidates, random);
        for (var host : candidates) {
            var own = host.replica(number).last;
            long votes = reachable(own.voters)
                    .filter(other -> !own.isBefore(other.last))
                    .count();
            if (own.voters.nodes().contains(host.id()) && isMajority(own.voters, votes)) {
                assertFalse(own.isBefore(committed), () -> "the leader of data-" + number + " lacks committed entries");
                leader = host;
                term++;
                append(new Entry(term, own.index + 1, own.image, own.voters), () -> {});
                return;
            }
        }
    }

    @Override
    public String toString() {
        return "data-" + number + " " + committed.voters.nodes() + " led by " + leader().map(SimulatedHost::id);
    }
}
