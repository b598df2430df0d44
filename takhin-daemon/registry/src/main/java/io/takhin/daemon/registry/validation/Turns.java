package io.takhin.daemon.registry.validation;

import io.takhin.common.config.Limit;
import io.takhin.common.model.TopicId;
import io.takhin.schema.format.Allowance.RefusedException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Shares half of the cores among the checks of all topics. A topic has no more checks in line than there are such
 * cores, and a long check lets the others go first every few milliseconds. So a topic with an expensive schema delays
 * mainly its own producers. Thread-safe.
 */
final class Turns {

    @Limit(
            of = "Seconds to validate the records of one partition in a request",
            value = "refused with MESSAGE_TOO_LARGE, or not counted")
    private static final int CHECK_S_MAX = 5;

    private static final int WAIT_S_MAX = 10;
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int CORES = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    /** Each paused check keeps a decompressed batch. */
    private static final int PAUSED_MAX = 4;

    /** After this wait for a core, a few checks run without one. */
    private static final int STUCK_MS = 100;

    private final Semaphore spares = new Semaphore(PAUSED_MAX, true);
    private final Semaphore cores = new Semaphore(CORES, true);
    private final Semaphore paused = new Semaphore(PAUSED_MAX);
    private final Map<TopicId, Line> lines = new ConcurrentHashMap<>();

    /** The checks of one topic, and how many of them wait or run. */
    private record Line(Semaphore places, int users) {}

    /** Waits for a core; throws a {@link RefusedException} after some seconds. */
    Turn take(TopicId topic) {
        var line = lines.compute(
                topic,
                (_, known) -> known == null
                        ? new Line(new Semaphore(CORES, true), 1)
                        : new Line(known.places, known.users + 1));
        var turn = new Turn(topic, line.places);
        try {
            turn.hasPlace = require(line.places);
            turn.resume();
            return turn;
        } catch (RefusedException e) {
            turn.close();
            throw e;
        }
    }

    private static boolean acquire(Semaphore permits, long timeoutMs) {
        try {
            return permits.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean require(Semaphore permits) {
        if (!acquire(permits, TimeUnit.SECONDS.toMillis(WAIT_S_MAX))) {
            throw new RefusedException("the node is busy decoding other records", true);
        }
        return true;
    }

    /** The permit to use a core. Used by one thread. */
    final class Turn implements AutoCloseable {

        private final TopicId topic;
        private final Semaphore places;
        private boolean hasPlace;
        private boolean hasCore;
        private boolean hasSpare;
        private long resumedNs;
        private long usedNs;

        private Turn(TopicId topic, Semaphore places) {
            this.topic = topic;
            this.places = places;
        }

        private void resume() {
            // A check that waits for memory or matches a pattern keeps its core meanwhile.
            hasCore = acquire(cores, STUCK_MS);
            hasSpare = !hasCore && acquire(spares, 0);
            if (!hasCore && !hasSpare) {
                hasCore = require(cores);
            }
            resumedNs = System.nanoTime();
        }

        /** Takes a wait for memory out of the time that this check has used. */
        void waited(long nanos) {
            resumedNs += nanos;
        }

        /** Called while the check works. May wait for other checks, and throws if this one has used up its time. */
        void next() {
            long now = System.nanoTime();
            if (now - resumedNs < SLICE_NS) {
                return;
            }
            usedNs += now - resumedNs;
            resumedNs = now;
            if (usedNs > TimeUnit.SECONDS.toNanos(CHECK_S_MAX)) {
                throw new RefusedException(
                        "decoding it takes more than " + CHECK_S_MAX + " s; send smaller batches", false);
            }
            if (hasCore && cores.hasQueuedThreads() && paused.tryAcquire()) {
                hasCore = false;
                cores.release();
                try {
                    resume();
                } finally {
                    paused.release();
                }
            }
        }

        @Override
        public void close() {
            if (hasCore) {
                cores.release();
            }
            if (hasSpare) {
                spares.release();
            }
            if (hasPlace) {
                places.release();
            }
            lines.computeIfPresent(topic, (_, line) -> line.users == 1 ? null : new Line(line.places, line.users - 1));
        }
    }
}
