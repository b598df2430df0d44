package io.takhin.daemon.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;

/** Restarts the nodes of a {@link ProcessCluster} when a shell command asks for it, as systemd does for systemctl. */
public final class NodeSupervisor implements AutoCloseable {

    /** Starts a node that has stopped. */
    @FunctionalInterface
    public interface Starter {

        /**
         * Returns the exit status for the shell command.
         *
         * @param program the word that the shell command was given
         */
        int start(int id, String program);
    }

    private final ServerSocket socket = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ProcessCluster cluster;
    private final Starter starter;
    private final Thread thread;
    private volatile IntConsumer beforeStop = _ -> {};

    public NodeSupervisor(ProcessCluster cluster, Starter starter) throws IOException {
        this.cluster = cluster;
        this.starter = starter;
        this.thread = Thread.ofPlatform().daemon().name("node-supervisor").start(this::serve);
    }

    /** The shell command that stops a node with SIGTERM and starts it again. Both arguments are words for the shell. */
    public String command(String id, String program) {
        return "bash -c 'exec 3<>/dev/tcp/127.0.0.1/" + socket.getLocalPort()
                + " && echo $0 $1 >&3 && read -r status <&3 && exit $status' " + id + " " + program;
    }

    /** Sets what to call with the id of a running node just before it is stopped. */
    public void beforeStop(IntConsumer listener) {
        beforeStop = listener;
    }

    /** The requests so far, each as {@code ID PROGRAM}. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void serve() {
        while (!socket.isClosed()) {
            try (var client = socket.accept()) {
                var request = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                        .readLine();
                if (request != null) {
                    requests.add(request);
                    var words = request.split(" ", 2);
                    int id = Integer.parseInt(words[0]);
                    if (cluster.isAlive(id)) {
                        beforeStop.accept(id);
                    }
                    cluster.terminate(id);
                    client.getOutputStream()
                            .write((starter.start(id, words[1]) + "\n").getBytes(StandardCharsets.UTF_8));
                }
            } catch (IOException _) {
                // The command was killed, or this supervisor was closed.
            }
        }
    }

    /** Waits for a restart in progress, so that no node starts after the cluster is closed. */
    @Override
    public void close() throws IOException {
        socket.close();
        try {
            var _ = thread.join(ProcessCluster.AWAIT_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
