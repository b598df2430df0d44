package io.takhin.cli.cluster;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.Pause;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** {@code wait}. */
public record WaitCommand(Clients clients) implements Command {

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** A node that is not ready may never become ready, so the other endpoints are tried again after this time. */
    private static final Duration NOT_READY_MAX = Duration.ofSeconds(2);

    private static final long NS_PER_MS = 1_000_000;

    private static final Argument<Map.Entry<String, Condition>> CONDITION = Argument.one(
            "CONDITION",
            String.join(", ", Condition.FORMS),
            new Completes.Words(List.of("ready", "leader", "nodes=", "in-sync", "topic=", "caught-up=")),
            word -> Map.entry(word, Condition.parse(word)));

    private static final View<WaitResult> VIEW =
            View.line(WaitResult::condition, result -> result.condition() + ": " + result.observed());

    /** State of the wait; used only by the command's thread. After two seconds each change is printed. */
    private static final class Progress {

        private static final long QUIET_NS = 2_000_000_000L;

        private final Invocation invocation;
        private final long startNs;
        private boolean holds;
        private String observed = "no answer yet";
        private String printed = "";

        Progress(Invocation invocation) {
            this.invocation = invocation;
            this.startNs = invocation.console().nanoTime().getAsLong();
        }

        void observe(String state) {
            observed = state;
            if (!state.equals(printed) && invocation.console().nanoTime().getAsLong() - startNs > QUIET_NS) {
                invocation.note("waiting: " + state);
                printed = state;
            }
        }
    }

    @Override
    public Description description() {
        return Description.of("wait", "wait for a condition")
                .details("Refused connections and failed lookups are retried until --timeout (default: 30s), so the"
                        + " command can be started before the daemon. Exits 0 when the condition holds, or 9 with"
                        + " the last observed state.")
                .details("ready: the node that answers is ready. leader: the metadata group has a leader with a"
                        + " majority. nodes=N: at least N nodes are alive. in-sync: no replica lags or is missing;"
                        + " partitions may still be moving to other nodes. topic=NAME: the topic exists and every"
                        + " partition has a leader. caught-up=ID: that node is alive and has no lag.")
                .arguments(CONDITION)
                .example("takhin wait ready --timeout 1m", "after starting the daemon")
                .example("takhin wait topic=orders", "before starting a consumer")
                .exits(ExitCode.DEADLINE)
                .output(WaitResult.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var condition = invocation.get(CONDITION);
        var clock = invocation.console().nanoTime();
        long startNs = clock.getAsLong();
        long endNs = startNs + invocation.globals().timeoutOrDefault().toNanos();
        var progress = new Progress(invocation);
        while (!progress.holds) {
            long leftNs = endNs - clock.getAsLong();
            if (leftNs <= 0) {
                throw tooLate(condition.getKey(), invocation, progress.observed);
            }
            // Each attempt uses a new client, because the UNIX socket of a daemon that is starting may not exist yet.
            try (var client = clients.open(invocation.globals())) {
                watch(client, condition.getValue(), Duration.ofNanos(leftNs), progress);
            }
            if (!progress.holds) {
                Pause.of(Duration.ofNanos(Math.min(leftNs, RETRY_AFTER.toNanos())));
            }
        }
        long waitedMs = (clock.getAsLong() - startNs) / NS_PER_MS;
        invocation.print(VIEW, new WaitResult(condition.getKey(), progress.observed, waitedMs));
    }

    /** Watches the cluster until the condition holds, the connection breaks or the deadline passes. */
    private static void watch(AdminClient client, Condition condition, Duration timeout, Progress progress)
            throws InterruptedException {
        long startNs = System.nanoTime();
        long endNs = startNs + timeout.toNanos();
        try (var stream = client.watch(new WatchRequest(condition.topics(), condition.provenLeader()), timeout)) {
            while (!progress.holds) {
                var state = stream.next(Duration.ofNanos(Math.max(1, endNs - System.nanoTime())));
                progress.observe(condition.observed(state));
                progress.holds = condition.holds(state);
                if (!state.cluster().ready() && System.nanoTime() - startNs > NOT_READY_MAX.toNanos()) {
                    return;
                }
            }
        } catch (TakhinException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (!isTransient(e.error().code())) {
                throw e;
            }
            if (e.error().code() != ErrorCode.DEADLINE) {
                progress.observe(e.error().message());
            }
        }
    }

    /** Whether a retry can succeed. */
    private static boolean isTransient(ErrorCode code) {
        return switch (code) {
            case UNREACHABLE, NO_LEADER, OVERLOADED, DEADLINE, NOT_FOUND, INTERNAL, STORAGE -> true;
            case USAGE, CONFLICT, REFUSED, UNAUTHENTICATED, UNAUTHORIZED, CONDITION_FALSE, PARTIAL, BAD_DATA -> false;
        };
    }

    private static TakhinException tooLate(String condition, Invocation invocation, String observed) {
        var time = Text.duration(invocation.globals().timeoutOrDefault());
        return TakhinException.of(
                        ErrorCode.DEADLINE, condition + " timed out after " + time + "; last state: " + observed)
                .withHint("raise --timeout, or see: takhin health");
    }
}
