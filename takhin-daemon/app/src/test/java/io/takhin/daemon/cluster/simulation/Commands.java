package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.RaftBackend;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.metadata.RequestedMove;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewPartitions;
import io.takhin.daemon.port.NewTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The operator's commands. Each goes to any node that serves clients, and blocks a thread of
 * {@link SimulatedCluster#outside}.
 */
final class Commands {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ChangeOptions HOW = new ChangeOptions(false, TIMEOUT);

    private static final int RECOVERY_STEPS_MAX = 200;

    private final SimulatedCluster cluster;
    private final EventLoop loop;

    /** The last error of each command that has not succeeded since. */
    private final Map<String, String> errors = new TreeMap<>();

    /**
     * The offsets up to which the last accepted plan that lists a partition keeps its records, until the recovery ends.
     */
    private final Map<String, ClusterRecover.PartitionEnd> promised = new TreeMap<>();

    private List<SimulatedMachine> avoided = List.of();

    private final MemberHistory history;
    private Consumer<ClusterRecover.Plan> onAccept = _ -> {};
    private Supplier<Duration> timeouts = () -> TIMEOUT;

    Commands(SimulatedCluster cluster) {
        this.history = new MemberHistory(cluster);
        this.cluster = cluster;
        this.loop = cluster.loop();
    }

    /** Sets the machines to which no command goes. */
    void avoid(List<SimulatedMachine> machines) {
        avoided = machines;
    }

    MemberHistory history() {
        return history;
    }

    void onAccept(Consumer<ClusterRecover.Plan> listener) {
        onAccept = listener;
    }

    /** Sets whether some membership commands get a timeout that can end them at any step. */
    void hurry(boolean hurried) {
        timeouts = () ->
                hurried && loop.random().nextInt(3) == 0 ? loop.between(5, loop.any(List.of(200, 3_000))) : TIMEOUT;
    }

    Map<String, String> errors() {
        return errors;
    }

    /** Returns the reply, or empty if the command has failed. */
    private <T> Optional<T> run(String command, String arguments, Function<RaftBackend, T> request) {
        return run(command, arguments, _ -> false, request);
    }

    private <T> Optional<T> run(
            String command,
            String arguments,
            Predicate<MemberHistory.Effect> effects,
            Function<RaftBackend, T> request) {
        var line = (command + " " + arguments).strip();
        var serving = cluster.machines(machine -> machine.isServing() && !avoided.contains(machine));
        if (serving.isEmpty()) {
            return Optional.empty();
        }
        var machine = loop.any(serving);
        var permit = history.permit(effects);
        try {
            loop.note("takhin " + line + ", at node " + machine.id());
            var reply = cluster.call(machine, TIMEOUT.multipliedBy(2), request);
            loop.note("takhin " + line + ": " + reply);
            cluster.count(command);
            permit.succeeded();
            errors.remove(line);
            return Optional.of(reply);
        } catch (TakhinException e) {
            permit.failed(e.error());
            errors.put(line, e.error().message() + "; " + e.error().hint());
            loop.note("takhin " + line + " fails, applied " + e.error().applied() + ": " + errors.get(line));
            return Optional.empty();
        }
    }

    private static <T> T done(CompletableFuture<Outcome<T>> answer) {
        return switch (answer.join()) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw TakhinException.of(ErrorCode.REFUSED, rejection.message());
            case Outcome.Unknown<T>(var message) -> throw TakhinException.of(ErrorCode.DEADLINE, message);
        };
    }

    /** Also checks that a refusal has created nothing. */
    void createTopic(NewTopic topic) {
        run(
                "topic create",
                topic.name() + " -p " + topic.partitions() + " -r " + topic.replicationFactor(),
                backend -> {
                    var answer = backend.createTopic(topic, HOW);
                    loop.check(
                            !(answer.join() instanceof Outcome.Rejected<?>)
                                    || cluster.metadata().topic(topic.name()).isEmpty(),
                            () -> "the creation of " + topic.name() + " was refused, but the topic exists: "
                                    + answer.join());
                    return done(answer).groups();
                });
    }

    void deleteTopic(String name) {
        run("topic delete", name, backend -> done(backend.delete(name, HOW)).name());
    }

    void setPartitions(String topic, int total) {
        var wanted = new NewPartitions(total, ReplicaAssignment.NONE);
        run(
                "topic add-partitions",
                topic,
                backend -> done(backend.addPartitions(topic, wanted, HOW)).groups());
    }

    void reassign(PartitionId partition, List<Integer> nodes) {
        var moves = List.of(RequestedMove.of(partition, ReplicaTarget.on(nodes)));
        run(
                "reassign",
                cluster.name(partition) + " to " + nodes,
                backend -> done(backend.reassign(moves, HOW)).placement().requested());
    }

    void setReplicationFactor(String topic, int replicas) {
        run(
                "topic alter",
                topic + " -r " + replicas,
                backend ->
                        done(backend.setReplicationFactor(topic, replicas, HOW)).groups());
    }

    void addVoter(int id) {
        add(id, false);
    }

    /** A wiped member is removed first, and a learner leaves for a moment. */
    void add(int id, boolean learner) {
        var request = new NodeAdd.Request(String.valueOf(id), SimulatedNetwork.address(id), learner, false, false);
        run(
                learner ? "add-learner" : "add-voter",
                request.id(),
                effect -> effect.node() == id,
                backend -> backend.admin().add(request, timeouts.get()).changed());
    }

    void removeServer(int id) {
        var request = new NodeRemove.Request(String.valueOf(id), null, false);
        run(
                "remove-server",
                request.id(),
                effect -> effect.node() == id && effect.kind() != MemberHistory.Kind.JOINS,
                backend -> backend.admin().remove(request, timeouts.get()).changed());
    }

    void setVoters(List<Integer> ids) {
        var request = new NodeSetVoters.Request(
                ids.stream().map(id -> id + "@" + SimulatedNetwork.address(id)).toList(), false);
        run(
                "set-voters",
                ids.toString(),
                effect -> effect.kind() == MemberHistory.Kind.LEAVES
                        || ids.contains(effect.node()) == (effect.kind() == MemberHistory.Kind.JOINS),
                backend -> backend.admin().setVoters(request, timeouts.get()).changed());
    }

    void drain(int id, boolean drained) {
        var request = new NodeDrain.Request(String.valueOf(id), drained, false, drained);
        run(
                drained ? "node drain --data" : "node undrain",
                request.id(),
                effect -> drained
                        && effect.node() == id
                        && (effect.kind() == MemberHistory.Kind.IS_DRAINED
                                || effect.kind() == MemberHistory.Kind.IS_EMPTIED),
                backend -> backend.admin().drain(request, timeouts.get()));
    }

    void setDataGroups(int count) {
        var request = new ClusterBalance.Request(false, false, count);
        run(
                "cluster balance --data-groups",
                "" + count,
                backend -> backend.admin().balance(request, TIMEOUT).dataGroups());
    }

    Optional<ClusterBalance.Reply> balance(boolean dryRun, boolean stop) {
        return run(
                "cluster balance",
                dryRun ? "--dry-run" : stop ? "--stop" : "",
                backend -> backend.admin().balance(new ClusterBalance.Request(dryRun, stop, null), TIMEOUT));
    }

    /**
     * Runs {@code takhin recover} at a node, and accepts each plan that excludes only lost machines.
     *
     * @param interrupted called after each step; true ends the command, as if it was killed
     */
    void recover(SimulatedMachine at, BooleanSupplier interrupted) {
        loop.note("takhin recover, at node " + at.id());
        var accepted = ClusterRecover.Plan.NONE;
        for (int step = 0; step < RECOVERY_STEPS_MAX && !at.isLost(); step++) {
            var back = returned(accepted);
            var reply = recoveryStep(at, new ClusterRecover.Request(false, accepted));
            back.retainAll(returned(accepted));
            loop.check(
                    back.isEmpty() || reply.change() == Change.UNCHANGED,
                    () -> "a recovery does not ask again although a lost node is back: " + reply.step());
            if (reply.state() == ClusterRecover.State.WITHDRAWN) {
                cluster.count("withdrawn plans");
                accepted = reply.plan();
            }
            if (reply.state() == ClusterRecover.State.RECOVERED) {
                cluster.count(accepted.loses() ? "recover" : "recover without a loss");
                errors.remove("recover");
                promised.values().forEach(this::checkKept);
                promised.clear();
                return;
            }
            if (reply.state() == ClusterRecover.State.PLANNED) {
                accepted = reply.plan();
                if (!accepted.lostNodes().stream()
                        .allMatch(id -> cluster.machine(Integer.parseInt(id)).isLost())) {
                    return;
                }
                accept(accepted);
                accepted.groups()
                        .forEach(group -> group.partitions()
                                .forEach(end -> promised.put(end.topic() + "-" + end.partition(), end)));
            }
            errors.put("recover", reply.step());
            if (accepted.loses() && interrupted.getAsBoolean()) {
                return;
            }
        }
    }

    /** Recovered metadata may lack the last changes of any member, but the survivors stay. */
    private void accept(ClusterRecover.Plan plan) {
        onAccept.accept(plan);
        history.permit(effect -> plan.metadata() == null
                ? effect.kind() == MemberHistory.Kind.LEAVES && plan.lostNodes().contains(String.valueOf(effect.node()))
                : effect.kind() != MemberHistory.Kind.LEAVES
                        || !plan.survivors().contains(String.valueOf(effect.node())));
    }

    /** The processes of the members that a plan calls lost, and that answer. */
    private List<SimulatedProcess> returned(ClusterRecover.Plan plan) {
        return cluster.members().stream()
                .filter(member -> member.isActive() && plan.lostNodes().contains(String.valueOf(member.id())))
                .map(SimulatedMachine::process)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Forgets what the plans have promised, because the survivor with those records may have been lost since. */
    void forgetPromises() {
        promised.clear();
    }

    /** Runs {@code takhin recover --dry-run} at a node. */
    ClusterRecover.Plan planRecovery(SimulatedMachine at) {
        return Stream.generate(() -> recoveryStep(at, new ClusterRecover.Request(true, null)))
                .limit(RECOVERY_STEPS_MAX)
                .filter(reply -> reply.state() != ClusterRecover.State.RUNNING)
                .findFirst()
                .orElseThrow()
                .plan();
    }

    /** A recovery loses no more than its plans have said, however often it is interrupted. */
    private void checkKept(ClusterRecover.PartitionEnd end) {
        cluster.metadata()
                .topic(end.topic())
                .filter(topic -> end.partition() < topic.partitionCount() && !end.damaged())
                .ifPresent(topic -> {
                    long kept = cluster.members().stream()
                            .filter(member -> !member.isGone())
                            .mapToLong(member -> member.disk()
                                    .log(topic.partition(end.partition()))
                                    .end())
                            .max()
                            .orElse(0);
                    loop.check(
                            kept >= end.endOffset(),
                            () -> "the plan has promised " + end + ", but the partition ends at " + kept);
                });
    }

    private ClusterRecover.Reply recoveryStep(SimulatedMachine at, ClusterRecover.Request request) {
        var failure = "the node does not run";
        try {
            if (at.isActive()) {
                var reply = cluster.call(at, TIMEOUT, backend -> backend.admin().recover(request, TIMEOUT));
                loop.note("takhin recover: " + reply);
                return reply;
            }
        } catch (TakhinException e) {
            failure = e.error().message();
        }
        cluster.outside().pass(Duration.ofMillis(250));
        return new ClusterRecover.Reply(
                ClusterRecover.State.RUNNING,
                Change.UNCHANGED,
                failure,
                ClusterRecover.Plan.NONE,
                List.of(),
                false,
                false);
    }

    /** Ends the pause of deletions after a recovery. */
    void acknowledge() {
        run(
                "health --acknowledge",
                "",
                backend -> done(backend.acknowledgeRecovery(HOW)).last());
    }

    /** Accepts what a dry run shows. */
    void recoverPartition(String topic, int partition) {
        var arguments = topic + " " + partition;
        var dryRun = new ClusterRecoverPartition.Request(topic, partition, true, null);
        run("recover TOPIC --dry-run", arguments, backend -> backend.admin().salvage(dryRun, TIMEOUT))
                .map(plan -> new ClusterRecoverPartition.Request(topic, partition, false, plan.loss()))
                .ifPresent(request -> run(
                        "recover TOPIC", arguments, backend -> backend.admin().salvage(request, TIMEOUT)));
    }
}
