package io.takhin.daemon.cluster.simulation;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that "nothing was changed" is true: whatever happens to a member was requested by a command that did not fail
 * with {@link Applied#NO}, or is in an accepted plan of a recovery.
 */
final class MemberHistory {

    /** How much later than the reply an effect may be seen. */
    private static final long SLACK_MS = 500;

    enum Kind {
        JOINS,
        LEAVES,
        IS_DRAINED,
        IS_EMPTIED
    }

    record Effect(int node, Kind kind) {}

    /** The effects that a command may have, and when. */
    final class Permit {
        private final Predicate<Effect> effects;
        private final long fromMs = loop.nowMs();
        private long untilMs = Long.MAX_VALUE;

        private Permit(Predicate<Effect> effects) {
            this.effects = effects;
        }

        void succeeded() {
            untilMs = loop.nowMs() + SLACK_MS;
        }

        /** A change that was rolled back may have added a node for a moment. */
        void failed(AdminError error) {
            if (error.applied() == Applied.NO) {
                permits.remove(this);
                if (error.message().contains("rolled back")) {
                    look();
                    seen.removeIf(each -> each.atMs >= fromMs
                            && effects.test(new Effect(each.effect.node, Kind.JOINS))
                            && !state.contains(new Effect(each.effect.node, Kind.JOINS)));
                }
            }
        }
    }

    private record Seen(Effect effect, long atMs) {}

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final List<Permit> permits = new ArrayList<>();
    private final List<Seen> seen = new ArrayList<>();
    private List<Effect> state = List.of();

    MemberHistory(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.loop = cluster.loop();
    }

    void start() {
        look();
        seen.clear();
        cluster.outside().every(Duration.ofMillis(50), this::look);
    }

    Permit permit(Predicate<Effect> effects) {
        permits.add(new Permit(effects));
        return permits.getLast();
    }

    private void look() {
        var control = cluster.metadata().control();
        var now = Stream.of(
                        cluster.members().stream().map(member -> new Effect(member.id(), Kind.JOINS)),
                        control.drained().stream().map(id -> new Effect(id, Kind.IS_DRAINED)),
                        control.placement().emptied().stream().map(id -> new Effect(id, Kind.IS_EMPTIED)))
                .flatMap(effects -> effects)
                .toList();
        Stream.concat(
                        now.stream().filter(effect -> !state.contains(effect)),
                        state.stream()
                                .filter(effect -> effect.kind == Kind.JOINS && !now.contains(effect))
                                .map(effect -> new Effect(effect.node, Kind.LEAVES)))
                .forEach(effect -> seen.add(new Seen(effect, loop.nowMs())));
        state = now;
    }

    /** Call it when all commands have ended. */
    void check() {
        for (var each : seen) {
            loop.check(
                    permits.stream()
                            .anyMatch(permit -> permit.effects.test(each.effect)
                                    && permit.fromMs <= each.atMs
                                    && each.atMs <= permit.untilMs),
                    () -> "no command admits to " + each);
        }
    }
}
