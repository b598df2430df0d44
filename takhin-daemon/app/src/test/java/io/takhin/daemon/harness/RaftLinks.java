package io.takhin.daemon.harness;

import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The links between the nodes' raft ports. Each node is known to its peers at a port of this proxy, so that a link can
 * be cut: what is sent over it stays under way until it is healed, as on a network that loses packets.
 */
public final class RaftLinks implements AutoCloseable {

    private static final Pattern GREETING = Pattern.compile("\"nodeId\": ?(\\d+)");
    private static final int GREETING_BYTES_MAX = 4096;
    private static final long POLL_NANOS = 50_000_000;

    private final Map<Integer, ServerSocket> doors = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> targets = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, ProcessHandle> processes = new ConcurrentHashMap<>();
    private final Set<Link> cut = ConcurrentHashMap.newKeySet();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /**
     * The node that opened each connection. Finding it is so slow that it would delay elections, so it is done only for
     * cuts.
     */
    private final Map<Socket, Integer> sources = new ConcurrentHashMap<>();

    /** Keeps lookups from occupying the few carriers of the virtual threads that copy the bytes of all links. */
    private final ExecutorService lookups = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("takhin-link-lookup").factory());

    private volatile boolean heldBack;
    private volatile boolean closed;

    /** A link in both directions, the smaller id first. */
    private record Link(int a, int b) {
        static Link of(int one, int other) {
            return new Link(Math.min(one, other), Math.max(one, other));
        }
    }

    /** Opens a door for each node. */
    RaftLinks(Set<Integer> nodes, IntFunction<Integer> port) throws IOException {
        for (int id : nodes) {
            add(id, port.apply(id));
        }
    }

    /** Opens the door of a node that listens at this port. */
    void add(int id, int port) throws IOException {
        var door = new ServerSocket(FreePorts.next(), 64, InetAddress.getLoopbackAddress());
        doors.put(id, door);
        targets.put(id, port);
        Thread.ofVirtual().name("takhin-link-" + id).start(() -> accept(id, door));
    }

    /** Where the peers reach a node. */
    public String address(int id) {
        return "127.0.0.1:" + doors.get(id).getLocalPort();
    }

    /** Which process a node is now: links are told apart by the process at their beginning. */
    void process(int id, long pid) {
        ProcessHandle.of(pid).ifPresent(process -> processes.put(id, process));
    }

    /** Omits removed nodes, because Linux gives their process ids to threads of other nodes. */
    private Map<Integer, Long> pids() {
        return processes.entrySet().stream()
                .filter(node -> node.getValue().isAlive())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, node -> node.getValue().pid()));
    }

    /** Cuts a link in both directions. */
    public void cut(int one, int other) {
        cut(List.of(Link.of(one, other)));
    }

    /** Cuts a node off from all others. */
    public void isolate(int id) {
        separate(Set.of(id));
    }

    /** Cuts all links between some nodes and the others. */
    public void separate(Set<Integer> side) {
        cut(doors.keySet().stream()
                .filter(other -> !side.contains(other))
                .flatMap(other -> side.stream().map(id -> Link.of(id, other)))
                .toList());
    }

    private void cut(List<Link> links) {
        sources.putAll(SocketOwner.of(List.copyOf(open), pids()));
        heldBack = false;
        cut.addAll(links);
    }

    /** Whether a node has sent something over a link that is cut, since the last cut began. */
    public boolean hasHeldBack() {
        return heldBack;
    }

    /** Lets everything through again. */
    public void heal() {
        cut.clear();
    }

    private void accept(int to, ServerSocket door) {
        while (!closed) {
            try {
                var socket = door.accept();
                Thread.ofVirtual().name("takhin-link-open").start(() -> connect(to, socket));
            } catch (IOException e) {
                if (!closed) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void connect(int to, Socket from) {
        open.add(from);
        try {
            var first = new byte[GREETING_BYTES_MAX];
            int count = Math.max(0, from.getInputStream().read(first));
            var greeting = GREETING.matcher(new String(first, 0, count, StandardCharsets.ISO_8859_1));
            if (greeting.find() && !cut.contains(Link.of(Integer.parseInt(greeting.group(1)), to))) {
                // A node uses a relay only if its own link is cut, so the handshake names the source.
                sources.put(from, Integer.parseInt(greeting.group(1)));
            }
            awaitOpen(from, to);
            var target = new Socket(InetAddress.getLoopbackAddress(), targets.get(to));
            target.getOutputStream().write(first, 0, count);
            from.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            Thread.ofVirtual().name("takhin-link-back").start(() -> pump(from, to, target, from));
            pump(from, to, from, target);
        } catch (IOException e) {
            // The peer is down, or gone already: the caller sees a connection that ends.
            close(from);
        } finally {
            open.remove(from);
            sources.remove(from);
        }
    }

    private void pump(Socket accepted, int door, Socket from, Socket to) {
        var buffer = new byte[64 << 10];
        try {
            for (int n; (n = from.getInputStream().read(buffer)) >= 0; ) {
                awaitOpen(accepted, door);
                to.getOutputStream().write(buffer, 0, n);
            }
        } catch (IOException e) {
            // One side went away; the other hears of it below.
        } finally {
            close(from);
            close(to);
        }
    }

    private void awaitOpen(Socket accepted, int door) throws IOException {
        while (!closed
                && cut.stream().anyMatch(link -> link.a == door || link.b == door)
                && cut.contains(Link.of(source(accepted), door))) {
            heldBack = true;
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private int source(Socket accepted) throws IOException {
        if (!sources.containsKey(accepted)) {
            sources.putAll(CompletableFuture.supplyAsync(() -> SocketOwner.of(List.of(accepted), pids()), lookups)
                    .join());
        }
        var source = sources.get(accepted);
        if (source == null) {
            throw new IOException("port " + accepted.getPort() + " belongs to no node");
        }
        return source;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        lookups.shutdown();
        for (var door : doors.values()) {
            door.close();
        }
    }
}
