package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.port.NewTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Two operators run random membership commands and recoveries at the same time. Their commands are killed or time out
 * at any step, and lost, wiped and removed machines start at any moment. Then an {@link Operator} follows the advice of
 * one node.
 *
 * <p>{@link MemberHistory} and {@link HealthObserver} check what is reported. {@link Clients} checks that no record is
 * lost that no accepted plan names, and {@link Commands} that a recovery asks again when a node is back.
 */
final class TwoOperators {

    private static final int COMMANDS = 5;
    private static final int MACHINES_MAX = 7;
    private static final Duration FENCING_TIME = Duration.ofSeconds(15);

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Random random;
    private final Commands commands;
    private final Clients clients;
    private final HealthObserver observer;
    private final List<CompletableFuture<Void>> started = new ArrayList<>();

    /** It is neither lost nor asked to leave, so that the cluster always has a survivor. */
    private SimulatedMachine anchor;

    TwoOperators(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.random = loop.random();
        this.commands = new Commands(cluster);
        this.clients = new Clients(cluster);
        this.observer = new HealthObserver(cluster, clients);
    }

    /** Blocks a thread of {@link SimulatedCluster#outside}. */
    void run() {
        form();
        commands.hurry(true);
        var _ = start(this::operate);
        var _ = start(this::operate);
        for (int faults = random.nextInt(6); faults > 0; faults--) {
            pause();
            fault();
        }
        while (!started.isEmpty()) {
            started.removeFirst().join();
        }
        commands.hurry(false);
        cluster.outside().pass(loop.between(0, 15_000));
        new Operator(cluster, commands, observer, () -> "", _ -> {}).repair();
        var acknowledged = clients.acknowledgedEnds();
        checkFencing();
        clients.checkReplicas(acknowledged);
        commands.history().check();
    }

    private void form() {
        cluster.form(Collections.nCopies(loop.any(List.of(3, 3, 4, 5, 5)), ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        anchor = loop.any(cluster.members());
        commands.createTopic(new NewTopic("orders", 3, 3, Map.of()));
        commands.createTopic(new NewTopic("clicks", 3, 1 + random.nextInt(3), Map.of()));
        commands.onAccept(clients::accept);
        commands.history().start();
        clients.loseOnlyByPlan();
        clients.start();
        observer.disturbed();
        observer.start();
        cluster.outside().pass(Duration.ofSeconds(3));
    }

    private CompletableFuture<Void> start(Runnable task) {
        started.add(CompletableFuture.runAsync(task, cluster.outside()::start));
        return started.getLast();
    }

    private void pause() {
        cluster.outside().pass(loop.between(0, loop.any(List.of(5, 300, 2_000, 8_000))));
    }

    /** The node continues the request of a command that is killed. */
    private void operate() {
        for (int left = COMMANDS; left > 0; left--) {
            pause();
            observer.disturbed();
            var command = command();
            if (random.nextInt(4) == 0) {
                cluster.count("killed commands");
                var _ = start(command);
                pause();
            }
            command.run();
        }
    }

    private Runnable command() {
        var members = cluster.members();
        if (random.nextInt(members.stream().anyMatch(SimulatedMachine::isLost) ? 2 : 20) == 0) {
            var at = loop.any(cluster.machines(
                    machine -> machine == anchor || (machine.isActive() && members.contains(machine))));
            return () -> recover(at);
        }
        int id = loop.any(members).id();
        int what = random.nextInt(12);
        if (what < 4 && id != anchor.id()) {
            return () -> commands.removeServer(id);
        }
        if (what < 6) {
            return () -> commands.drain(id, true);
        }
        if (what == 6) {
            return () -> cluster.metadata().control().drained().forEach(drained -> commands.drain(drained, false));
        }
        int added = newcomer().id();
        var voters = Stream.concat(
                        Stream.of(anchor.id(), added),
                        members.stream().map(SimulatedMachine::id).filter(_ -> random.nextInt(4) > 0))
                .distinct()
                .toList();
        return what < 10 ? () -> commands.add(added, what == 7) : () -> commands.setVoters(voters);
    }

    private SimulatedMachine newcomer() {
        var voters = cluster.voters();
        var waiting =
                cluster.machines(machine -> !machine.isGone() && (machine.isBlank() || !voters.contains(machine)));
        var all = cluster.machines(_ -> true);
        return !waiting.isEmpty() ? loop.any(waiting) : all.size() < MACHINES_MAX ? cluster.add("") : loop.any(all);
    }

    private void recover(SimulatedMachine at) {
        commands.recover(at, () -> {
            observer.disturbed();
            int what = random.nextInt(16);
            if (what < 3) {
                startMachine();
            } else if (what < 5) {
                fault();
            }
            return what == 5;
        });
    }

    private void fault() {
        observer.disturbed();
        var others = new ArrayList<>(cluster.machines(machine -> machine != anchor));
        Collections.shuffle(others, random);
        switch (random.nextInt(7)) {
            case 3 -> suspend(loop.any(cluster.members()));
            case 0 -> crash(loop.any(cluster.members()));
            case 1 -> startMachine();
            case 2 -> {
                note("wiped machines", others.getFirst());
                commands.forgetPromises();
                others.getFirst().wipe();
                others.getFirst().start();
            }
            default ->
                others.stream().limit(1 + random.nextInt(3)).forEach(machine -> {
                    note("lost machines", machine);
                    commands.forgetPromises();
                    machine.destroy();
                });
        }
    }

    private void crash(SimulatedMachine machine) {
        note("crashes", machine);
        machine.losePower();
        var _ = start(() -> {
            pause();
            machine.start();
        });
    }

    /** A request on this node continues with what it knew before. */
    private void suspend(SimulatedMachine machine) {
        if (machine.isActive()) {
            note("pauses", machine);
            var process = machine.process();
            process.pause();
            var _ = start(() -> {
                pause();
                process.resume();
            });
        }
    }

    private void startMachine() {
        var stopped = cluster.machines(machine -> !machine.isRunning());
        if (!stopped.isEmpty()) {
            var machine = loop.any(stopped);
            note("returning machines", machine);
            machine.comeBack();
        }
    }

    /** Each former member exits when it is started. */
    private void checkFencing() {
        var members = cluster.members();
        var former = cluster.machines(machine -> machine.wasMember() && !members.contains(machine));
        former.forEach(SimulatedMachine::boot);
        long untilMs = loop.nowMs() + FENCING_TIME.toMillis();
        do {
            cluster.outside().pass(Duration.ofSeconds(1));
        } while (loop.nowMs() < untilMs && former.stream().anyMatch(SimulatedMachine::isRunning));
        former.forEach(machine ->
                loop.check(!machine.isRunning(), () -> "the former member " + machine.id() + " keeps running"));
    }

    private void note(String what, SimulatedMachine machine) {
        cluster.count(what);
        loop.note(what + ": " + machine.id());
    }
}
