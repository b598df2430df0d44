package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.disk.MemoryDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Passes all calls to a real store and its logs. It lets a simulation see the appended batches, fail a call, and
 * continue during a flush. It leaves out what the simulated clients don't need: the validation of batches, and
 * retention.
 */
final class ObservedStore {

    /** Logs claim to be this much larger than they are, so that their sizes matter for the placement. */
    private static final long SIZE_FACTOR = 4096;

    private static final Set<String> FALLIBLE = Set.of(
            "settle", "reopen", "markIncomplete", "appendCommitted", "appendCopied", "trimTo", "restartCopy", "read");

    private final SimulatedDisk.Mount mount;
    private final SimulatedDisk disk;

    ObservedStore(SimulatedDisk.Mount mount, SimulatedDisk disk) {
        this.mount = mount;
        this.disk = disk;
    }

    ReplicaStore of(ReplicaStore store) {
        return proxy(ReplicaStore.class, (_, method, args) -> switch (method.getName()) {
            case "replica" -> store.replica((PartitionId) args[0]).map(this::of);
            case "flush" -> flush(store, method, args);
            case "markIncomplete" -> {
                disk.unmarked().add((PartitionId) args[0]);
                yield call(store, method, args);
            }
            case "compactOnlyIf" -> {
                mount.compactsIf(args[0]);
                yield null;
            }
            default -> call(store, method, args);
        });
    }

    private Object flush(ReplicaStore store, Method method, Object[] args) throws Throwable {
        mount.meanwhile();
        if (disk.bug() == PlantedBug.FLUSH_WITHOUT_SYNC) {
            return Map.of();
        }
        mount.mayFailSync();
        var failures = (Map<?, ?>) call(store, method, args);
        disk.unmarked()
                .removeIf(id -> ((Collection<?>) args[0]).contains(id)
                        && !failures.containsKey(id)
                        && store.replica(id)
                                .filter(log -> log.owner().state() == LogOwner.State.COPYING || !mount.isOffline(id))
                                .isPresent());
        return failures;
    }

    private ReplicaLog of(ReplicaLog log) {
        return proxy(ReplicaLog.class, (_, method, args) -> switch (method.getName()) {
            case "validate" -> Outcome.done(new ReplicaLog.Validated((ByteBuffer) args[0], (AppendOrigin) args[1], -1));
            case "retentionPoint" -> log.startOffset();
            case "sizeBytes" -> SIZE_FACTOR * log.sizeBytes();
            case "appendCommitted", "appendCopied" -> {
                observe(log.id(), args[0] instanceof CopiedBatches copied ? copied.bytes() : (ByteBuffer) args[0]);
                yield call(log, method, args);
            }
            case "read" -> {
                try {
                    yield call(log, method, new Object[] {small((ReadRequest) args[0], log)});
                } catch (IOException e) {
                    yield Outcome.reject(Rejection.Reason.STORAGE_FAILED, e.getMessage());
                }
            }
            default -> call(log, method, args);
        });
    }

    /** Copies take several requests. */
    private ReadRequest small(ReadRequest request, ReplicaLog log) {
        boolean skips = disk.bug() == PlantedBug.COPY_WITH_A_GAP && request.bytesMax() > 1;
        return new ReadRequest(
                skips ? Math.max(request.offset(), log.endOffset() - 1) : request.offset(),
                Math.min(request.bytesMax(), 1000),
                request.atLeastOneBatch(),
                request.isolation());
    }

    private void observe(PartitionId id, ByteBuffer batches) {
        for (var header : BatchHeader.readAll(batches)) {
            var bytes = new byte[header.sizeBytes()];
            batches.get(header.position(), bytes);
            disk.observer().written(id, header, batches.getLong(header.position()), bytes);
        }
    }

    private Object call(Object target, Method method, Object[] args) throws Throwable {
        mount.alive();
        if (FALLIBLE.contains(method.getName())) {
            mount.access();
        }
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof MemoryDisk.Crash ? mount.crashed() : e.getCause();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
