package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Partition logs that can fail, as after an I/O error. */
public final class FailingLogs {

    private final Set<PartitionId> failing = ConcurrentHashMap.newKeySet();

    /** The same store with logs that can fail. */
    public ReplicaStore of(ReplicaStore store) {
        return proxy(ReplicaStore.class, store, null);
    }

    /** Makes a partition's log refuse records. */
    public void fail(PartitionId partition) {
        failing.add(partition);
    }

    /** Makes all logs accept records again. */
    public void mend() {
        failing.clear();
    }

    private <T> T proxy(Class<T> type, T target, PartitionId partition) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (method.getName().startsWith("append") && failing.contains(partition)) {
                throw new IOException("no space left on device");
            }
            try {
                var result = method.invoke(target, args);
                return switch (method.getName()) {
                    case "replica" -> ((Optional<?>) result).map(log -> log((ReplicaLog) log));

                    default -> result;
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    private ReplicaLog log(ReplicaLog log) {
        return proxy(ReplicaLog.class, log, log.id());
    }
}
