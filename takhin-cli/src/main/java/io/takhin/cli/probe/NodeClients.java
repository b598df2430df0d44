package io.takhin.cli.probe;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Globals;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.NodeInfo;
import io.takhin.common.config.HostPort;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Admin clients for all nodes of a cluster, connected on first use and kept. The node that answers on the bootstrap
 * address is always contacted there and not at its advertised address, so a tunnel to a single node works. Requests
 * come from one thread at a time; any thread may close.
 */
public final class NodeClients implements AutoCloseable {

    /** Grace period after a request's own deadline, until the node counts as unreachable. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Clients clients;
    private final Globals globals;
    private final AdminClient bootstrap;
    private final Map<String, AdminClient> byId = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("takhin-probe-", 0).factory());
    private String answering = "";
    private String answeringAt = "";

    /**
     * The answer of a node.
     *
     * @param reply its reply, empty if there is none
     * @param problem why there is no reply, a phrase; empty otherwise
     */
    public record Answer<R>(NodeInfo node, Optional<R> reply, String problem) {}

    /** Looks up the nodes of the cluster selected by the global options. */
    public NodeClients(Clients clients, Globals globals) {
        this.clients = clients;
        this.globals = globals;
        this.bootstrap = clients.open(globals);
    }

    /**
     * Requests the list of nodes.
     *
     * @throws TakhinException if no bootstrap address answers
     */
    public ClusterInfo cluster(Duration timeout) {
        var info = bootstrap.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), timeout);
        answering = info.nodeId();
        answeringAt = info.nodes().stream()
                .filter(node -> node.id().equals(answering))
                .map(NodeInfo::admin)
                .findFirst()
                .orElse("");
        return info;
    }

    /** The client of the node that answered the bootstrap request. */
    public AdminClient bootstrap() {
        return bootstrap;
    }

    public AdminClient of(NodeInfo node) {
        return node.id().equals(answering) ? bootstrap : byId.computeIfAbsent(node.id(), _ -> open(node));
    }

    private AdminClient open(NodeInfo node) {
        // A node that has been down since the answering node started has not reported its address.
        boolean isKnown = !node.admin().isEmpty();
        // A node with the same loopback address as the answering node must be on another machine, because nodes on one
        // machine have different ports.
        boolean isElsewhere = isKnown
                && node.admin().equals(answeringAt)
                && HostPort.parse(node.admin()).isLoopback();
        return new NodeClient(
                node.id(),
                clients.open(isKnown ? globals.at(node.admin()) : globals),
                bootstrap,
                !isKnown || isElsewhere);
    }

    /**
     * Sends a request to all nodes in parallel and waits for all answers.
     *
     * @param timeout deadline of each request
     * @throws InterruptedException if the process is being terminated
     */
    public <R> List<Answer<R>> query(List<NodeInfo> nodes, Duration timeout, Function<AdminClient, R> request)
            throws InterruptedException {
        var pending = new ArrayList<Future<R>>();
        for (var node : nodes) {
            var client = of(node);
            pending.add(threads.submit(() -> request.apply(client)));
        }
        var answers = new ArrayList<Answer<R>>();
        long endNs = System.nanoTime() + timeout.plus(GRACE).toNanos();
        for (int i = 0; i < nodes.size(); i++) {
            answers.add(answer(nodes.get(i), pending.get(i), Math.max(0, endNs - System.nanoTime())));
        }
        return List.copyOf(answers);
    }

    private static <R> Answer<R> answer(NodeInfo node, Future<R> pending, long leftNs) throws InterruptedException {
        try {
            return new Answer<>(node, Optional.of(pending.get(leftNs, TimeUnit.NANOSECONDS)), "");
        } catch (TimeoutException e) {
            pending.cancel(true);
            return new Answer<>(node, Optional.empty(), "timed out");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TakhinException failure) {
                return new Answer<>(node, Optional.empty(), problem(node, failure));
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Returns the failure's message without the address and the prefix that the node's row already shows. */
    private static String problem(NodeInfo node, TakhinException failure) {
        var message = failure.error().message();
        return failure.error().code() == ErrorCode.UNREACHABLE
                ? message.replace("no endpoint reachable: ", "").replace(node.admin() + ": ", "")
                : message;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        bootstrap.close();
        byId.values().forEach(AdminClient::close);
    }
}
