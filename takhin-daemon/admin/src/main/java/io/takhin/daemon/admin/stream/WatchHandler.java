package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.admin.stream.WatchUpdate;
import io.takhin.common.json.RecordJson;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.ClusterReports;
import io.takhin.daemon.admin.Requests;
import io.takhin.daemon.admin.access.Permits;
import io.takhin.daemon.admin.access.VisibleParts;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the cluster's state as lines of JSON: immediately, after each change, and at regular intervals. Metadata
 * changes trigger an update. Health has sources without notifications, so it is polled, once for all streams.
 */
final class WatchHandler implements Streams.StreamHandler {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration LEADERSHIP_TIMEOUT = Duration.ofSeconds(2);

    /** Longer than the 3 s after which a node that hangs is reported. */
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final ClusterReports states;
    private final ClusterState backend;
    private final BytePool memory;
    private final VisibleParts visible;

    /** Guarded by {@code this}. */
    private @Nullable State last;

    /** The cluster as all streams report it until the metadata changes, or the next poll begins. */
    private record State(MetadataImage metadata, ClusterInfo info, Health health, long poll) {}

    WatchHandler(ClusterReports states, ClusterState backend, BytePool memory) {
        this.states = states;
        this.backend = backend;
        this.visible = new VisibleParts(backend);
        this.memory = memory;
    }

    @Override
    public void serve(HttpExchange exchange, Supplier<Permits> permits) throws IOException {
        var request = Requests.opening(exchange, WatchRequest.class, memory);
        var access = new StreamAccess(permits, Permits::requireUser);
        var changed = new Semaphore(0);
        access.require();
        // A command that waits for the cluster must not succeed based on state from before a node crashed or hung.
        states.confirmMembers(MEMBERS_TIMEOUT);
        if (state(true).health.healthy()) {
            states.confirm(PROBE_TIMEOUT);
        }
        var _ = state(true);
        try (var out = exchange.stream("application/x-ndjson");
                var _ = backend.onMetadata(image -> changed.release())) {
            WatchUpdate sent = null;
            long lastSentNanos = System.nanoTime();
            while (true) {
                access.require();
                var now = update(request, permits.get());
                boolean keepAliveDue = System.nanoTime() - lastSentNanos >= Streams.ALIVE_INTERVAL.toNanos();
                if (keepAliveDue || !now.equals(sent)) {
                    out.write(RecordJson.toBytes(now));
                    out.write('\n');
                    out.flush();
                    sent = now;
                    lastSentNanos = System.nanoTime();
                }
                // Align the polls of all streams to the same instants, because waking a thread costs more than the
                // poll.
                if (changed.tryAcquire(
                        POLL_NANOS - Math.floorMod(System.nanoTime(), POLL_NANOS), TimeUnit.NANOSECONDS)) {
                    changed.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean majorityAnswers() {
        return Call.within(LEADERSHIP_TIMEOUT).outcome(backend.refresh(LEADERSHIP_TIMEOUT))
                instanceof Outcome.Done<MetadataImage>;
    }

    private WatchUpdate update(WatchRequest request, Permits permits) {
        // Confirm the majority before reading the leader: a paused leader doesn't know yet that it has lost leadership.
        boolean confirmed = !request.provenLeader() || majorityAnswers();
        var state = state(request.provenLeader());
        return new WatchUpdate(
                confirmed ? state.info : state.info.leaderless(),
                visible.of(permits, state.health),
                request.topics().stream()
                        .filter(permits::shows)
                        .flatMap(name -> state.metadata.topic(name).stream())
                        .map(states::readiness)
                        .toList());
    }

    private synchronized State state(boolean reread) {
        var metadata = backend.metadata();
        long poll = Math.floorDiv(System.nanoTime(), POLL_NANOS);
        var known = last;
        if (reread || known == null || poll != known.poll || !metadata.equals(known.metadata)) {
            known = new State(metadata, states.info(), states.health(), poll);
            last = known;
        }
        return known;
    }
}
