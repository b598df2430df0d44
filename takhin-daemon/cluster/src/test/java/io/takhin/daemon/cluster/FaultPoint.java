package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchService;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A point at which a node crashes as if it was killed, in three words:
 *
 * <pre>
 * CALL before|after N        the Nth call of a partition log's or the store's method since the node was ready;
 *                            copy and installed are those appends and flushes that bring a leader's snapshot here,
 *                            counted from the start; release settles a log that no data group claims any more
 * snapshot created SUFFIX a file of a data group's snapshots, as soon as the system reports it
 * raft deleted|created PREFIX a file of a data group's Raft log, likewise
 * </pre>
 */
final class FaultPoint implements AutoCloseable {

    static final String PROPERTY = "takhin.point";

    /** The exit code at a fault point. */
    static final int EXIT = 77;

    /** The points that a soak run tests. */
    static final List<String> ALL = List.of(
            "snapshot created .tmp",
            "raft deleted log_",
            "copy after 2",
            "flush after 1",
            "release before 1",
            "trimTo after 2",
            "installed before 1",
            "flush before 1",
            "flush before 3",
            "snapshot created 1",
            "release after 1",
            "trimTo before 2",
            "installed after 2",
            "place before 1",
            "place after 1",
            "appendCommitted before 20",
            "appendCommitted after 20",
            "raft created log_inprogress",
            "release after 2",
            "trimTo before 9",
            "restartCopy before 1",
            "restartCopy after 1",
            "copy before 1",
            "copy after 1",
            "installed after 1");

    private static final Pattern FORM =
            Pattern.compile("(snapshot|raft) (created|deleted) \\S+|\\w+ (before|after) [1-9]\\d*");

    private final String what;
    private final String when;
    private final String which;
    private final Runnable reached;
    private final AtomicInteger calls = new AtomicInteger();
    private volatile boolean armed;
    private @Nullable WatchService watcher;

    /** A point at which the node runs {@code reached}. The empty text is a point that is never reached. */
    FaultPoint(String point, Runnable reached) {
        if (!point.isEmpty() && !FORM.matcher(point).matches()) {
            throw new IllegalArgumentException("invalid fault point: " + point);
        }
        var words = point.isEmpty() ? new String[] {"", "", ""} : point.split(" ", 3);
        this.what = words[0];
        this.when = words[1];
        this.which = words[2];
        this.reached = reached;
        this.armed = isTransfer(what);
    }

    /** The fault point that this process was started with, and at which it ends. */
    static FaultPoint ofThisProcess() {
        return new FaultPoint(
                System.getProperty(PROPERTY, ""), () -> Runtime.getRuntime().halt(EXIT));
    }

    /** Whether the point is within the copy of a leader's snapshot. */
    static boolean isTransfer(String point) {
        return point.startsWith("restartCopy") || point.startsWith("copy") || point.startsWith("installed");
    }

    /** A store whose calls crash the node at the point. */
    ReplicaStore in(ReplicaStore store) {
        return proxy(ReplicaStore.class, store);
    }

    /** Activates the point. */
    void arm(Path data) throws IOException {
        armed = true;
        var group = new RaftGroupIds(RaftFixture.CLUSTER_ID, NodeProcess.DATA_GROUPS)
                .data()
                .getFirst();
        if (what.equals("snapshot")) {
            watch(data.resolve("snapshots").resolve("data-0"));
        } else if (what.equals("raft")) {
            watch(data.resolve("raft").resolve(group.toString()).resolve("current"));
        }
    }

    private void watch(Path directory) throws IOException {
        Files.createDirectories(directory);
        var events = directory.getFileSystem().newWatchService();
        watcher = events;
        WatchEvent.Kind<Path> kind =
                when.equals("deleted") ? StandardWatchEventKinds.ENTRY_DELETE : StandardWatchEventKinds.ENTRY_CREATE;
        directory.register(events, kind);
        Thread.ofPlatform().daemon().name("takhin-test-watch").start(() -> {
            try {
                while (true) {
                    var key = events.take();
                    key.pollEvents().stream()
                            .map(event -> String.valueOf(event.context()))
                            .filter(name -> name.startsWith(which) || name.endsWith(which))
                            .findFirst()
                            .ifPresent(_ -> reached.run());
                    key.reset();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ClosedWatchServiceException closed) {
                // The point is no longer needed.
            }
        });
    }

    private <T> T proxy(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            boolean here = armed && isMeant(method) && calls.incrementAndGet() == Integer.parseInt(which);
            if (here && when.equals("before")) {
                reached.run();
            }
            var result = invoke(method, target, args);
            if (here && when.equals("after")) {
                reached.run();
            }
            return result;
        }));
    }

    private <T> Object invoke(Method method, T target, Object[] args) throws Throwable {
        if (method.getName().equals("replica")) {
            Optional<ReplicaLog> log = ((ReplicaStore) target).replica((PartitionId) args[0]);
            return log.map(found -> proxy(ReplicaLog.class, found));
        }
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private boolean isMeant(Method method) {
        return switch (what) {
            case "copy" -> method.getName().equals("appendCopied") && isWithin("install");
            case "installed" -> method.getName().equals("flush") && isWithin("install");
            case "release" -> List.of(method.getParameterTypes()).contains(LogClaims.None.class);
            default -> method.getName().equals(what);
        };
    }

    private static boolean isWithin(String method) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
    }

    @Override
    public void close() throws IOException {
        if (watcher != null) {
            watcher.close();
        }
    }
}
