package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Partition logs whose appends block at a gate, like on a slow disk. */
final class GatedReplicaStore implements AutoCloseable {

    private final CountDownLatch arrived = new CountDownLatch(1);
    private final CountDownLatch gate = new CountDownLatch(1);
    private final AtomicInteger appends = new AtomicInteger();
    private volatile Duration delay = Duration.ZERO;

    /** A gate that is open from the start. */
    static GatedReplicaStore open() {
        var store = new GatedReplicaStore();
        store.close();
        return store;
    }

    /** Sets how long each append takes from now on. */
    void delay(Duration newDelay) {
        delay = newDelay;
    }

    /** The number of appends that have passed the gate. */
    int appends() {
        return appends.get();
    }

    /** The same store with a gate before all appends. */
    ReplicaStore before(ReplicaStore store) {
        return proxy(ReplicaStore.class, store);
    }

    /** Waits until an append is blocked. */
    void awaitArrival() throws InterruptedException {
        if (!arrived.await(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("no append came to the gate");
        }
    }

    /** Opens the gate permanently. */
    @Override
    public void close() {
        gate.countDown();
    }

    private <T> T proxy(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (method.getName().equals("appendCommitted")) {
                arrived.countDown();
                if (!gate.await(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new AssertionError("the gate was not opened");
                }
                appends.incrementAndGet();
                LockSupport.parkNanos(delay.toNanos());
            }
            if (method.getName().equals("replica")) {
                Optional<ReplicaLog> log = ((ReplicaStore) target).replica((PartitionId) args[0]);
                return log.map(found -> proxy(ReplicaLog.class, found));
            }
            try {
                return method.invoke(target, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
