package io.takhin.daemon.app.health;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the checks of the client probe, in which the node does what its clients do: it connects to its listeners,
 * commits an entry and reads a partition, for example. The health report thus reflects observed behavior, and not only
 * the status that components report about themselves. One thread runs the checks sequentially. The other methods are
 * thread-safe.
 *
 * <p>A check that passes runs every ten seconds, and one that fails every second. A certain failure is reported
 * immediately. One that an election could cause is reported only if it persists; see {@link CheckState}. While the node
 * is not ready, every check would fail for that reason, so only readiness is checked, and the results of the other
 * checks are discarded.
 */
public final class ProbeRunner implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeRunner.class);

    private final Supplier<ClusterView> cluster;
    private final LongSupplier nanoTime;
    private final ProbeCheck readiness = new ProbeCheck("ready", this::requireReady);
    private final Map<String, CheckState> states = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("takhin-client-probe").factory());
    private volatile List<ProbeCheck> checks = List.of();
    private volatile @Nullable Run running;

    private record Run(ProbeCheck check, long startNanos) {}

    public ProbeRunner(Supplier<ClusterView> cluster, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.nanoTime = nanoTime;
    }

    /** Sets the checks, and adds the one for readiness. Callers must do so before the node reports that it is ready. */
    public void use(List<ProbeCheck> all) {
        checks = Stream.concat(Stream.of(readiness), all.stream()).toList();
    }

    /** Starts to run the checks. */
    public void start() {
        var _ = thread.scheduleWithFixedDelay(this::runDue, 0, CheckState.RETRY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Completes after the first round of checks, which omits all but readiness if the node is not ready, or when the
     * runner is closed. The result is already complete if {@link #use} has not been called yet.
     */
    public CompletableFuture<Void> firstRound() {
        return checks.isEmpty() ? CompletableFuture.completedFuture(null) : firstRound;
    }

    /** Runs the checks that are due. Must not be called concurrently. */
    void runDue() {
        boolean ready = cluster.get().ready();
        for (var check : checks) {
            long nowNanos = nanoTime.getAsLong();
            var state = states.getOrDefault(check.name(), CheckState.first(nowNanos));
            if (check.equals(readiness) || (ready && nowNanos - state.dueNanos() >= 0)) {
                if (!thread.isShutdown()) {
                    run(check, state, nowNanos);
                }
            } else if (!ready) {
                states.remove(check.name());
            }
        }
        firstRound.complete(null);
    }

    private void run(ProbeCheck check, CheckState before, long startNanos) {
        CheckState after;
        running = new Run(check, startNanos);
        try {
            check.action().run();
            after = CheckState.passed(nanoTime.getAsLong());
        } catch (ProbeException e) {
            after = before.failed(e, startNanos, nanoTime.getAsLong());
        } catch (RuntimeException e) {
            var failure = ProbeException.suspected("the " + check.name() + " check failed: " + e, e);
            after = before.failed(failure, startNanos, nanoTime.getAsLong());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } finally {
            running = null;
        }
        states.put(check.name(), after);
        if (after.reported().isPresent() != before.reported().isPresent() && !thread.isShutdown()) {
            after.reported()
                    .ifPresentOrElse(
                            reason -> LOG.atWarn()
                                    .addKeyValue("check", check.name())
                                    .addKeyValue("reason", reason)
                                    .log("A check of the client probe fails"),
                            () -> LOG.atInfo()
                                    .addKeyValue("check", check.name())
                                    .log("A check of the client probe passes again"));
        }
    }

    private void requireReady() throws ProbeException {
        var view = cluster.get();
        if (!view.ready()) {
            throw ProbeException.suspected("it is not ready: " + view.notReadyReason());
        }
    }

    private Optional<Health.Reason> failure(ProbeCheck check) {
        var run = running;
        var blocked = check.blocked();
        if (run != null
                && run.check.equals(check)
                && nanoTime.getAsLong() - run.startNanos > blocked.after().toNanos()) {
            return Optional.of(blocked.problem()
                    .reason("the " + check.name() + " check has been blocked for more than "
                            + blocked.after().toSeconds() + "s"));
        }
        return Optional.ofNullable(states.get(check.name()))
                .flatMap(CheckState::reported)
                .map(text -> check.problem().reason(text));
    }

    /** Returns a reason for the health report for each failing check, except readiness; see {@link #notReady}. */
    public List<Health.Reason> reasons() {
        return checks.stream()
                .filter(check -> !check.equals(readiness))
                .flatMap(check -> failure(check).stream())
                .toList();
    }

    /** Whether the disk has neither completed nor failed the check's write for a long time. */
    public boolean isStalled() {
        return reasons().stream().anyMatch(reason -> reason.is(Problem.STORAGE_STALLED));
    }

    /** Returns why this node is not ready, once that has persisted. Other nodes show it in their health reports. */
    public Optional<Health.Reason> notReady() {
        return failure(readiness)
                .filter(_ -> !cluster.get().ready())
                .map(reason -> Problem.NODE_NOT_SERVING.reason(reason.message()));
    }

    /** The result of each check, for the metrics. */
    public List<NodeMetrics.Check> results() {
        return checks.stream()
                .map(check -> new NodeMetrics.Check(check.name(), failure(check).isEmpty()))
                .toList();
    }

    /**
     * Stops scheduling checks. A running check is not interrupted, because that would close the files that it reads.
     */
    @Override
    public void close() {
        thread.shutdown();
        firstRound.complete(null);
    }
}
