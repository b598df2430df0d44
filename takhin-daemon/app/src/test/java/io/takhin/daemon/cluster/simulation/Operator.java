package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.DeletionPause;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the second invariant: when the faults have stopped, following the printed advice ends in a healthy, balanced
 * cluster within a bounded number of steps. The operator knows which machines are lost; everything else comes from the
 * texts of {@code health} and of errors. Blocks a thread of {@link SimulatedCluster#outside}.
 */
final class Operator {

    private static final int STEPS_MAX = 50;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final Pattern UNREACHABLE = Pattern.compile("^node (\\d+) is unreachable");
    private static final Pattern REMOVE = Pattern.compile("run takhin remove-server (\\d+)");
    private static final Pattern UNDRAIN =
            Pattern.compile("unless it is being removed, run takhin node undrain (\\d+)");
    private static final Pattern SEPARATED = Pattern.compile("if it has lost its disk, run takhin add-\\w+ (\\d+)");
    private static final Pattern NODE = Pattern.compile("node (\\d+)");
    private static final Pattern RECOVER = Pattern.compile("takhin recover(?! \\S+ \\d)");

    private static final Pattern SALVAGE = Pattern.compile("takhin recover (\\S+) (\\d+) --dry-run");

    /** A salvage may lose records, so the operator waits until it has been suggested this often. */
    private static final int SALVAGE_SUGGESTIONS = 4;

    /** A node that has just started may still be reported as unreachable, but not this often. */
    private static final int REMOVAL_SUGGESTIONS = 3;

    /** Further interruptions of recoveries in this repair. */
    private int interruptions;

    /** The node whose health counts while it runs, so that the advice of any one node has to suffice. */
    private SimulatedMachine asked;

    private final Map<String, Integer> suggestions = new HashMap<>();
    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Commands commands;
    private final Supplier<String> racks;
    private final Consumer<SimulatedMachine> lose;
    private final HealthObserver observer;

    /** {@code racks} gives the rack of the next new machine, and {@code lose} destroys one. */
    Operator(
            SimulatedCluster cluster,
            Commands commands,
            HealthObserver observer,
            Supplier<String> racks,
            Consumer<SimulatedMachine> lose) {
        this.lose = lose;
        this.observer = observer;
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.commands = commands;
        this.racks = racks;
    }

    /** Returns when the cluster is healthy and balanced. */
    void repair() {
        commands.errors().clear();
        suggestions.clear();
        interruptions = loop.random().nextInt(3);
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
        asked = asked != null && active.contains(asked) ? asked : loop.any(active);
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
        checkRemovals(advice);
        follow(advice);
        advice.forEach(this::salvage);
        return Optional.of("health on node " + asked.id() + " says " + advice);
    }

    /** A node that runs with its records can't be started, so this advice would have it removed. */
    private void checkRemovals(List<String> advice) {
        advice.stream()
                .flatMap(text -> named(REMOVE, text))
                .filter(SimulatedMachine::isActive)
                .forEach(machine -> loop.check(
                        suggestions.merge("remove " + machine.id(), 1, Integer::sum) < REMOVAL_SUGGESTIONS,
                        () -> "health advises removing node " + machine.id() + ", which runs: " + advice));
    }

    private void follow(List<String> advice) {
        var unreachable =
                advice.stream().flatMap(text -> named(UNREACHABLE, text)).toList();
        if (unreachable.stream().anyMatch(machine -> !machine.isGone() && !machine.isRunning())) {
            unreachable.forEach(SimulatedMachine::start);
            return;
        }
        var separated = advice.stream().flatMap(text -> named(SEPARATED, text)).toList();
        if (separated.stream().anyMatch(machine -> !machine.isLost())
                || advice.stream()
                        .filter(RECOVER.asPredicate()
                                .and(SEPARATED.asPredicate().negate()))
                        .anyMatch(text -> named(NODE, text).anyMatch(SimulatedMachine::isLost)
                                || named(NODE, text).findAny().isEmpty())) {
            recover();
        }
        for (var wiped : separated.stream().filter(SimulatedMachine::isBlank).toList()) {
            commands.addVoter(wiped.id());
            followError("add-voter " + wiped.id());
        }
        advice.stream().flatMap(text -> named(UNDRAIN, text)).forEach(machine -> commands.drain(machine.id(), false));
        if (advice.stream().anyMatch(text -> text.contains("run takhin cluster balance"))) {
            commands.balance(false, false);
        }

        if (advice.stream().anyMatch(text -> text.contains("add a node"))) {
            addNode();
        }
        var removable = advice.stream()
                .filter(text -> UNREACHABLE.matcher(text).find())
                .flatMap(text -> named(REMOVE, text))
                .filter(SimulatedMachine::isGone)
                .toList();
        if (!removable.isEmpty()) {
            int lost = loop.any(removable).id();
            commands.removeServer(lost);
            followError("remove-server " + lost);
        }
    }

    private void followError(String command) {
        Optional.ofNullable(commands.errors().get(command)).ifPresent(error -> follow(List.of(error)));
    }

    /** Starts every node that still has its disk, and runs the command on one of them. */
    private void recover() {
        var survivors =
                cluster.members().stream().filter(member -> !member.isLost()).toList();
        survivors.forEach(SimulatedMachine::start);
        commands.recover(loop.any(survivors), () -> interrupt(survivors));
    }

    /** Sometimes ends the command, with or without a crash of some survivors or all, and the loss of another one. */
    private boolean interrupt(List<SimulatedMachine> survivors) {
        if (interruptions == 0 || loop.random().nextInt(4) > 0) {
            return false;
        }
        interruptions--;
        cluster.count("interrupted recoveries");
        cluster.outside().pass(loop.between(0, 600));
        var crashed =
                survivors.stream().filter(_ -> loop.random().nextBoolean()).toList();
        loop.note("the recovery is interrupted; power loss: "
                + crashed.stream().map(SimulatedMachine::id).toList());
        observer.disturbed();
        crashed.forEach(SimulatedMachine::losePower);
        if (loop.random().nextInt(3) == 0) {
            cluster.count("losses in a recovery");
            lose.accept(loop.any(survivors));
        }
        return true;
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
        if (DeletionPause.keepsCopies(cluster.metadata())) {
            commands.acknowledge();
        }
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
