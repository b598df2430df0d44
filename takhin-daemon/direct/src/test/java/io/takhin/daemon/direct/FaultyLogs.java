package io.takhin.daemon.direct;

import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.metadata.CommandLog;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A real log store that can fail or block. */
final class FaultyLogs {

    private final ReplicaStore real;

    /** While set, operations fail with this exception. */
    volatile Optional<IOException> onAppend = Optional.empty();

    volatile Optional<IOException> onFlush = Optional.empty();
    volatile Optional<IOException> onRead = Optional.empty();
    volatile Optional<IOException> onDelete = Optional.empty();

    volatile Optional<RuntimeException> bugOnAppend = Optional.empty();

    /** Flushes wait for this gate. */
    volatile CountDownLatch flushGate = new CountDownLatch(0);

    /** Appends wait for this gate. */
    volatile CountDownLatch appendGate = new CountDownLatch(0);

    /** Creations wait for this gate. */
    volatile CountDownLatch createGate = new CountDownLatch(0);

    final AtomicInteger flushes = new AtomicInteger();

    FaultyLogs(ReplicaStore real) {
        this.real = real;
    }

    private static void pass(CountDownLatch gate, Optional<IOException> failure) throws IOException {
        try {
            if (!gate.await(20, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the test never opened the gate");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** The store with the faults. */
    ReplicaStore store() {
        return (ReplicaStore) Proxy.newProxyInstance(
                ReplicaStore.class.getClassLoader(), new Class<?>[] {ReplicaStore.class}, (_, method, arguments) -> {
                    if (method.getName().equals("create")) {
                        pass(createGate, Optional.empty());
                    }
                    if (method.getName().equals("delete") && onDelete.isPresent()) {
                        throw onDelete.get();
                    }
                    var result = forward(real, method, arguments);
                    return method.getName().equals("replica") ? ((Optional<?>) result).map(this::faulty) : result;
                });
    }

    private Object faulty(Object log) {
        return Proxy.newProxyInstance(
                ReplicaLog.class.getClassLoader(), new Class<?>[] {ReplicaLog.class}, (_, method, arguments) -> {
                    before(method.getName());
                    return forward(log, method, arguments);
                });
    }

    /** A command log whose appends fail while there is a failure. */
    static CommandLog failing(CommandLog log, Supplier<Optional<IOException>> failure) {
        return (CommandLog) Proxy.newProxyInstance(
                CommandLog.class.getClassLoader(), new Class<?>[] {CommandLog.class}, (_, method, arguments) -> {
                    if (method.getName().equals("append")) {
                        pass(new CountDownLatch(0), failure.get());
                    }
                    return forward(log, method, arguments);
                });
    }

    private void before(String method) throws IOException {
        switch (method) {
            case "appendHidden" -> {
                pass(appendGate, onAppend);
                if (bugOnAppend.isPresent()) {
                    throw bugOnAppend.get();
                }
            }
            case "read", "offsetAt" -> pass(new CountDownLatch(0), onRead);
            case "flush" -> {
                pass(flushGate, onFlush);
                flushes.incrementAndGet();
            }
            default -> { // No fault.
            }
        }
    }

    private static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
