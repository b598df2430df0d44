package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.restart.FakeNodes.Phase;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Runs rolling restarts of {@link FakeNodes} from one machine. Its commands are {@code new ID} and {@code old ID}. It
 * fails the test if one of them begins while another node is not well, or while another command is still at work.
 */
final class FakeOperator implements Cluster, Lease.Store, Shell, Surroundings {

    /** What a command does. */
    enum Effect {
        RESTART,
        /** Like {@code apt-get install}: nothing if the node runs that version. */
        INSTALL,
        /** Exits before the node stops. */
        RESTART_LATER,
        NOTHING,
        FAIL_AT_ONCE,
        STOP_AND_FAIL,
        HANG,
        PROGRAM_EXITS,
        NEVER_IN_SYNC,
        CRASH_AFTER_RETURN
    }

    /** How a run has ended. */
    record End(Journal journal, Optional<TakhinException> error, boolean killed) {

        boolean isSuccess() {
            return !killed && error.isEmpty() && journal.failure().isEmpty();
        }

        boolean isUndone() {
            return !killed && error.isEmpty() && journal.undoing();
        }

        String message() {
            return journal.failure()
                    + error.map(e -> "|" + e.error().code() + ": " + e.getMessage())
                            .orElse("");
        }
    }

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final List<String> commands = new ArrayList<>();
    final List<String> outages = new ArrayList<>();
    BiFunction<String, String, Effect> effects = (_, _) -> Effect.RESTART;

    /** Asked before each call to the outside, and after each change. */
    BooleanSupplier isKilled = () -> false;

    /** Asked in each pause. */
    BooleanSupplier isInterrupted = () -> false;

    Runnable inPause = () -> {};
    boolean confirms;

    private final FakeNodes cluster;
    private final String name;
    private final List<FakeJob> jobs = new ArrayList<>();
    private Optional<byte[]> file = Optional.empty();
    private boolean dead;

    FakeOperator(FakeNodes cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    static RestartRequest request(boolean undo, List<String> nodes, Optional<String> version) {
        return new RestartRequest(
                NodeCommand.parse("new {id}"),
                undo ? Optional.of(NodeCommand.parse("old {id}")) : Optional.empty(),
                nodes,
                version,
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                true,
                false);
    }

    /** Runs the program once. Throws a {@link TakhinException} if it can't begin. */
    End run(RestartRequest request) throws IOException {
        dead = false;
        var planner = new RestartPlanner(request);
        var seen = cluster.report("1");
        var stored = file.map(bytes -> RecordJson.read(bytes, Journal.class, RecordJson.Unknown.REFUSE));
        var journal = planner.begin(stored, seen, name, nowMs());
        var lease = new Lease(this, () -> Instant.ofEpochMilli(nowMs()), journal.holder());
        var restart = new RollingRestart(planner, this, this, this, lease, seen, journal);
        try {
            restart.run();
            return new End(restart.journal(), Optional.empty(), false);
        } catch (TakhinException e) {
            return new End(restart.journal(), Optional.of(e), false);
        } catch (Killed | InterruptedException e) {
            return new End(restart.journal(), Optional.empty(), true);
        }
    }

    private void step() {
        dead = dead || isKilled.getAsBoolean();
        if (dead) {
            throw new Killed();
        }
    }

    @Override
    public Observation observe() {
        return observeAt("1");
    }

    @Override
    public Observation observeAt(String id) {
        step();
        return cluster.report(id);
    }

    @Override
    public NodeProcess process(String id) {
        step();
        var node = cluster.answering(id);
        return new NodeProcess(node.version, cluster.wallMs() + node.clockOffsetMs, cluster.nowMs() - node.startedMs);
    }

    @Override
    public void moveLeadership(String id, List<String> successors) {
        step();
        cluster.advance(300);
        if (cluster.leader.equals(id)) {
            cluster.leader = successors.getFirst();
        }
    }

    @Override
    public List<Quota> quotas() {
        step();
        cluster.answering("1");
        if (!cluster.hasQuorum()) {
            throw TakhinException.of(ErrorCode.NO_LEADER, "no leader");
        }
        return List.copyOf(cluster.quotas.values());
    }

    @Override
    public void alter(Quota quota, List<String> remove) {
        quotas();
        cluster.quotas.compute(quota.clientId(), (_, _) -> remove.isEmpty() ? quota : null);
        step();
    }

    @Override
    public Job prepare(String command) {
        step();
        var job = new FakeJob(jobs.size(), command);
        jobs.add(job);
        return job;
    }

    @Override
    public boolean isRunning(Journal.Child child) {
        step();
        return jobs.get((int) child.pid()).isRunning();
    }

    @Override
    public void note(String line) {
        step();
    }

    @Override
    public void confirmOutage(String outage) {
        outages.add(outage);
        if (!confirms) {
            throw TakhinException.of(ErrorCode.REFUSED, "not confirmed");
        }
    }

    @Override
    public long nowMs() {
        return cluster.wallMs();
    }

    @Override
    public long elapsedMs() {
        return cluster.nowMs();
    }

    @Override
    public void pause(Duration time) throws InterruptedException {
        step();
        if (isInterrupted.getAsBoolean()) {
            throw new InterruptedException();
        }
        if (time.isPositive()) {
            inPause.run();
            cluster.advance(time.toMillis());
        }
    }

    @Override
    public void save(Journal journal) {
        step();
        file = Optional.of(RecordJson.toBytes(journal));
        step();
    }

    @Override
    public boolean hasJournal() {
        return file.isPresent();
    }

    private final class FakeJob implements Job {

        private final int number;
        private final String command;
        private final FakeNodes.Node node;
        private final String version;
        private boolean begun;
        private OptionalInt status = OptionalInt.empty();

        FakeJob(int number, String command) {
            this.number = number;
            this.command = command;
            this.node = cluster.node(command.substring(4));
            this.version = command.startsWith("new") ? FakeNodes.NEW : FakeNodes.OLD;
        }

        boolean isRunning() {
            return begun && status.isEmpty();
        }

        @Override
        public Journal.Child child() {
            return new Journal.Child(number, 0);
        }

        @Override
        public void begin() {
            step();
            assertTrue(jobs.stream().noneMatch(FakeJob::isRunning), "two commands at once");
            requireSpare();
            begun = true;
            commands.add(command);
            switch (effects.apply(command.substring(0, 3), node.id)) {
                case RESTART -> restart(Phase.WELL, 3_000);
                case INSTALL -> {
                    if (node.version.equals(version) && node.phase == Phase.WELL) {
                        exit(500, 0);
                    } else {
                        restart(Phase.WELL, 3_000);
                    }
                }
                case RESTART_LATER -> restart(Phase.WELL, 100);
                case NOTHING -> exit(100, 0);
                case FAIL_AT_ONCE -> exit(100, 255);
                case STOP_AND_FAIL -> {
                    cluster.after(1_000, this::stopNode);
                    exit(2_000, 1);
                }
                case HANG -> {}
                case PROGRAM_EXITS -> restart(Phase.DOWN, 3_000);
                case NEVER_IN_SYNC -> restart(Phase.LAGGING, 3_000);
                case CRASH_AFTER_RETURN -> {
                    restart(Phase.WELL, 3_000);
                    int start = node.starts + 2;
                    cluster.after(6_000, () -> node.phase = node.starts == start ? Phase.DOWN : node.phase);
                }
            }
        }

        private void restart(Phase last, long exitMs) {
            cluster.after(1_000, this::stopNode);
            cluster.after(2_000, () -> cluster.start(node, version, last, 1_000));
            exit(exitMs, 0);
        }

        private void stopNode() {
            requireSpare();
            cluster.stop(node);
        }

        /** Node 1 counts as down while it starts, because nobody can see more than that. */
        private void requireSpare() {
            if (node.phase.compareTo(node.id.equals("1") ? Phase.STARTING : Phase.DOWN) > 0) {
                var unwell = cluster.nodes.stream()
                        .filter(other -> !other.id.equals(node.id) && other.phase != Phase.WELL)
                        .map(other -> other.id);
                assertEquals(List.of(), unwell.toList(), () -> "not well at \"" + command + "\" after " + commands);
            }
        }

        private void exit(long afterMs, int code) {
            cluster.after(afterMs, () -> status = OptionalInt.of(code));
        }

        @Override
        public OptionalInt await(Duration timeout) throws InterruptedException {
            pause(timeout);
            return status;
        }

        @Override
        public void stop() {
            status = OptionalInt.of(143);
        }
    }

    /** Ends the commands that hang, as an operator would. */
    void stopCommands() {
        jobs.stream().filter(FakeJob::isRunning).forEach(FakeJob::stop);
    }
}
