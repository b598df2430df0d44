package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name: the thread that applies committed entries in log order (Raft §5.3). Differences:
 *
 * <ul>
 *   <li>The entries of a {@link Proposals.Applier} go to it directly.
 *   <li>The original loses a signal that arrives just before it waits, and therefore polls every 100 ms.
 *   <li>It takes no snapshots. It purges the log on request, whatever the followers have.
 * </ul>
 *
 * <p>Thread-safe. After a failure it closes the server, because skipping an entry would make the replica diverge.
 */
@NullMarked
public final class StateMachineUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(StateMachineUpdater.class);

    private static final long WAIT_SECONDS_MAX = 10;
    private static final long RUNNING = Long.MAX_VALUE;

    private final StateMachine stateMachine;
    private final RaftServerImpl server;
    private final RaftLog log;
    private final LongConsumer onApplied;
    private final Thread thread;
    private final Semaphore signals = new Semaphore(0);
    private final AtomicBoolean reloadDue = new AtomicBoolean();
    private final AtomicBoolean purgeDue = new AtomicBoolean();

    /** The thread ends when it has applied this entry. */
    private final AtomicLong stopIndex = new AtomicLong(RUNNING);

    private volatile boolean failed;

    /** Accessed only by the updater thread once that thread has started. */
    private long appliedIndex;

    StateMachineUpdater(
            StateMachine stateMachine,
            RaftServerImpl server,
            ServerState state,
            long appliedIndex,
            RaftProperties unused,
            LongConsumer onApplied) {
        this.stateMachine = stateMachine;
        this.server = server;
        this.log = state.getLog();
        this.appliedIndex = appliedIndex;
        this.onApplied = onApplied;
        this.thread = Daemon.newBuilder()
                .setName(state.getMemberId() + "-StateMachineUpdater")
                .setRunnable(this::run)
                .setThreadGroup(server.getThreadGroup())
                .build();
    }

    /**
     * Purges a replica's log soon, up to the index that {@link StateMachine#takeSnapshot} returns. Does not block.
     * Ratis ignores its own request for a snapshot if no entry was applied after the newest one, so that request would
     * never purge the log of a Raft group with little traffic.
     */
    public static void requestPurge(RaftServer.Division division) {
        var updater = ((RaftServerImpl) division).getState().getStateMachineUpdater();
        updater.purgeDue.set(true);
        updater.notifyUpdater();
    }

    void start() {
        onApplied.accept(appliedIndex);
        thread.start();
    }

    /** Applies the entries that are committed by now, and closes the state machine. */
    void stopAndJoin() throws InterruptedException {
        if (!failed) {
            stopIndex.compareAndSet(RUNNING, log.getLastCommittedIndex());
            notifyUpdater();
            thread.join();
        }
    }

    /** Continues after the snapshot that the state machine has installed. */
    void reloadStateMachine() {
        reloadDue.set(true);
        notifyUpdater();
    }

    /** Called after the commit index has advanced, or other work has become due. */
    void notifyUpdater() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    /** Does nothing: Ratis would take a last snapshot. */
    void setRemoving() {
        // See the Javadoc.
    }

    long getStateMachineLastAppliedIndex() {
        var last = stateMachine.getLastAppliedTermIndex();
        return last == null ? RaftLog.INVALID_LOG_INDEX : last.getIndex();
    }

    private void run() {
        try (stateMachine) {
            while (step()) {
                var _ = signals.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            fail(e);
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
    }

    private void fail(Throwable cause) {
        failed = true;
        LOG.atError().addKeyValue("group", server.getMemberId()).setCause(cause).log("No more entries can be applied");
        server.close();
    }

    /** Does what is due. Whatever becomes due meanwhile leaves a signal. Returns false once it has to stop. */
    private boolean step() throws IOException {
        long stopAt = stopIndex.get();
        if (reloadDue.getAndSet(false)) {
            stateMachine.reinitialize();
            appliedIndex =
                    Objects.requireNonNull(stateMachine.getLatestSnapshot()).getIndex();
            onApplied.accept(appliedIndex);
        }
        long committed = log.getLastCommittedIndex();
        while (appliedIndex < Math.min(committed, stopIndex.get()) && !reloadDue.get()) {
            var entry = log.get(appliedIndex + 1);
            if (entry == null) {
                // A snapshot has replaced the entry, and is loaded next.
                break;
            }
            apply(entry);
            onApplied.accept(++appliedIndex);
        }
        if (!reloadDue.get() && purgeDue.getAndSet(false)) {
            purge();
        }
        return stopAt == RUNNING;
    }

    private void apply(LogEntryProto entry) throws IOException {
        if (entry.hasStateMachineLogEntry() && stateMachine instanceof Proposals.Applier applier) {
            applier.apply(entry);
        } else {
            var _ = server.applyLogToStateMachine(entry);
        }
    }

    private void purge() throws IOException {
        var newest = stateMachine.getLatestSnapshot();
        // A snapshot beyond the applied entries is being installed, and the installation purges the log itself.
        if (newest != null && newest.getIndex() <= appliedIndex) {
            var _ = log.purge(Math.min(stateMachine.takeSnapshot(), appliedIndex));
        }
    }

    @Override
    public String toString() {
        return thread.getName();
    }
}
