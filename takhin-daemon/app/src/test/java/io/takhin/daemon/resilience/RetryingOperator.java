package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * Repeats each request until it is complete, whatever faults it meets.
 *
 * @param events is told what the operator does
 * @param betweenFaults is held by the thread that injects a fault
 */
record RetryingOperator(ProcessCluster cluster, Consumer<String> events, Lock betweenFaults) {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(5);

    /** A step that fails with an exception or returns false until it is complete. */
    interface Step {
        boolean run() throws ExecutionException, InterruptedException, TimeoutException;
    }

    void add() {
        int id;
        try {
            id = cluster.startNext();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var request = new NodeAdd.Request(String.valueOf(id), cluster.links().address(id), false, false, false);
        until("add node " + id, () -> {
            if (cluster.isAlive(id)) {
                call(AdminMethods.NODE_ADD, request, Polling.FAST.timeout());
            }
            return true;
        });
        if (cluster.isAlive(id)) {
            cluster.include(id);
        } else {
            // A node whose addition was rolled back ends, like a removed one.
            assertEquals(0, cluster.exit(id), () -> cluster.tail(id));
            add();
        }
    }

    void empty(int id) {
        var request = new NodeDrain.Request(String.valueOf(id), true, false, true);
        until("empty node " + id, () -> call(AdminMethods.NODE_DRAIN, request).replicas() == 0);
    }

    /** The node meets faults while it is emptied. Afterwards it must not be restarted, since it ends by itself. */
    void remove(int id) {
        // A drain is refused if partitions would lack replicas.
        if (cluster.ids().size() > PlacementMachine.REPLICAS) {
            empty(id);
        }
        betweenFaults.lock();
        try {
            cluster.exclude(id);
        } finally {
            betweenFaults.unlock();
        }
        until("remove node " + id, () -> {
            call(AdminMethods.NODE_REMOVE, new NodeRemove.Request(String.valueOf(id), true, false));
            return true;
        });
        until("await the exit of node " + id, () -> !cluster.isAlive(id));
    }

    <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request) {
        return call(method, request, CALL_TIMEOUT);
    }

    <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request, Duration timeout) {
        var ids = List.copyOf(cluster.ids());
        // Not by the seed: the number of calls depends on timing.
        try (var admin = cluster.client(ids.get(ThreadLocalRandom.current().nextInt(ids.size())))) {
            return admin.call(method, request, timeout);
        }
    }

    void until(String what, Step step) {
        events.accept("operator: " + what);
        long deadline = System.nanoTime() + CHANGE_TIMEOUT.toNanos();
        var last = "not complete";
        while (System.nanoTime() - deadline < 0) {
            try {
                if (step.run()) {
                    return;
                }
            } catch (TakhinException | ExecutionException | TimeoutException e) {
                if (!e.toString().equals(last)) {
                    last = e.toString();
                    events.accept("operator: " + what + " is repeated after " + last);
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            Faults.elapse(1000);
        }
        throw new AssertionError("timed out after " + CHANGE_TIMEOUT + " trying to " + what + ": " + last);
    }
}
