package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the second invariant: when the faults have stopped, following the printed advice ends in a healthy, balanced
 * cluster within a bounded number of steps. The operator knows which machines are lost; everything else comes from the
 * texts of {@code health} and of errors. Blocks a thread of {@link SimulatedCluster#outside}.
 */
final class Operator {

    private static final int STEPS_MAX = 25;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final Pattern UNREACHABLE = Pattern.compile("^node (\\d+) is unreachable");
    private static final Pattern REMOVE = Pattern.compile("run takhin remove-server (\\d+)");
    private static final Pattern NODE = Pattern.compile("node (\\d+)");
    private static final Pattern RECOVER = Pattern.compile("takhin recover group (data-\\d+)");

    private static final Pattern SALVAGE = Pattern.compile("takhin recover partition (\\S+) (\\d+) --dry-run");

    /** A salvage may lose records, so the operator waits until it has been suggested this often. */
    private static final int SALVAGE_SUGGESTIONS = 4;

    private final Map<String, Integer> suggestions = new HashMap<>();
    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Commands commands;
    private final Supplier<String> racks;

    /** {@code racks} gives the rack of the next new machine. */
    Operator(SimulatedCluster cluster, Commands commands, Supplier<String> racks) {
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.commands = commands;
        this.racks = racks;
    }

    /** Returns when the cluster is healthy and balanced. */
    void repair() {
        commands.errors().clear();
        suggestions.clear();
        var problem = Optional.of("");
        for (int step = 0; step < STEPS_MAX && problem.isPresent(); step++) {
            problem = step();
            cluster.count("steps of the operator");
            cluster.outside().pass(PAUSE);
        }
        problem.ifPresent(last -> loop.fail(
                "following the advice for " + STEPS_MAX + " steps does not help: " + last + "; failed commands: "
                        + commands.errors(),
                null));
    }

    /** Does what is to do, and returns what was wrong. */
    private Optional<String> step() {
        var active =
                cluster.members().stream().filter(SimulatedMachine::isActive).toList();
        if (active.isEmpty()) {
            cluster.machines(_ -> true).forEach(SimulatedMachine::start);
            return Optional.of("no node runs");
        }
        var asked = loop.any(active);
        Health health;
        try {
            health = cluster.call(asked, Duration.ofSeconds(10), _ -> asked.health());
        } catch (TakhinException e) {
            return Optional.of(e.getMessage());
        }
        loop.note("takhin health, at node " + asked.id() + ": " + health.reasons());
        if (health.healthy()) {
            return balance();
        }
        var advice = health.reasons().stream().map(Health.Reason::message).toList();
        follow(advice);
        advice.forEach(this::salvage);
        return Optional.of("health on node " + asked.id() + " says " + advice);
    }

    private void follow(List<String> advice) {
        var unreachable =
                advice.stream().flatMap(text -> named(UNREACHABLE, text)).toList();
        if (unreachable.stream().anyMatch(machine -> !machine.isGone())) {
            unreachable.forEach(SimulatedMachine::start);
            return;
        }
        for (var text : advice) {
            if (named(NODE, text).anyMatch(SimulatedMachine::isGone)
                    || named(NODE, text).findAny().isEmpty()) {
                RECOVER.matcher(text).results().forEach(found -> commands.recoverGroup(found.group(1)));
            }
        }
        if (advice.stream().anyMatch(text -> text.contains("run takhin cluster balance"))) {
            commands.balance(false, false);
        }
        if (advice.stream().anyMatch(text -> text.contains("add a node"))) {
            addNode();
        }
        var removable = advice.stream()
                .filter(text -> UNREACHABLE.matcher(text).find())
                .flatMap(text -> named(REMOVE, text))
                .toList();
        if (!removable.isEmpty()) {
            int lost = loop.any(removable).id();
            commands.removeServer(lost);
            Optional.ofNullable(commands.errors().get("remove-server " + lost))
                    .ifPresent(error -> follow(List.of(error)));
        }
    }

    private void salvage(String advice) {
        var found = SALVAGE.matcher(advice);
        if (found.find() && suggestions.merge(found.group(), 1, Integer::sum) >= SALVAGE_SUGGESTIONS) {
            commands.recoverPartition(found.group(1), Integer.parseInt(found.group(2)));
        }
    }

    private Stream<SimulatedMachine> named(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> cluster.machine(Integer.parseInt(found.group(1))));
    }

    /** Adds a machine that is waiting for that, or else a new one. */
    void addNode() {
        var members = cluster.members();
        var machine =
                cluster.machines(known -> !known.isGone() && !members.contains(known) && !known.wasMember()).stream()
                        .findFirst()
                        .orElseGet(() -> cluster.add(racks.get()));
        machine.start();
        commands.addVoter(machine.id());
    }

    /** Ends what operators have requested by hand, and waits for the moves. */
    private Optional<String> balance() {
        var control = cluster.metadata().control();
        var drained = cluster.members().stream()
                .filter(member -> control.drained().contains(member.id()))
                .toList();
        drained.forEach(member -> commands.drain(member.id(), false));
        return commands.balance(false, false)
                .map(reply -> reply.moves().isEmpty()
                        ? new Balance(cluster).problem()
                        : Optional.of("moves remain: " + reply.moves()))
                .orElse(Optional.of("cluster balance fails"));
    }
}
