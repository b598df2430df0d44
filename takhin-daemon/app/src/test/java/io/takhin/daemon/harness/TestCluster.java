package io.takhin.daemon.harness;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.junit.process.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The addresses, settings and admin API of a test's nodes on loopback, whether they are processes or embedded. */
public abstract class TestCluster {

    protected final LocalNodes nodes = new LocalNodes();
    protected final Map<String, String> environment = new HashMap<>();

    private final IntFunction<Path> data;
    private final Polling polling;

    protected TestCluster(IntFunction<Path> data, Polling polling) {
        this.data = data;
        this.polling = polling;
    }

    /** The nodes whose addresses Kafka clients get. */
    protected abstract Collection<Integer> bootstrapNodes();

    /** Describes the state of all nodes for the message of a failure. */
    protected abstract String diagnostics();

    /** Sets an environment variable of the nodes that are started from now on. */
    public void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** The data directory of a node in a cluster's directory. */
    public static Path data(Path directory, int id) {
        return directory.resolve("node-" + id);
    }

    public Path data(int id) {
        return data.apply(id);
    }

    public String raft(int id) {
        return nodes.raft(id);
    }

    public String kafka(int id) {
        return nodes.kafka(id);
    }

    public String admin(int id) {
        return nodes.admin(id);
    }

    /** The value of {@code bootstrap.servers}. */
    public String bootstrap() {
        return bootstrapNodes().stream().map(this::kafka).collect(Collectors.joining(","));
    }

    /** Returns a new client of one node, which the caller must close. */
    public HttpAdminClient client(int id) {
        return new HttpAdminClient(List.of(Endpoint.parse(admin(id))));
    }

    /** Calls a method on a node, with the timeout of {@code await}. */
    public <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request) {
        return call(id, method, request, polling.timeout());
    }

    public <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request, Duration timeout) {
        try (var client = client(id)) {
            return client.call(method, request, timeout);
        }
    }

    /** Creates a topic through node 1, within 30 seconds. */
    public void createTopic(String name, int partitions, int replicas, Map<String, String> configs) {
        var request = new TopicCreate.Request(name, partitions, replicas, configs, false, false);
        call(1, AdminMethods.TOPIC_CREATE, request, Duration.ofSeconds(30));
    }

    public Health health(int id) {
        return call(id, AdminMethods.HEALTH, new Health.Request());
    }

    /** The leaders of all Raft groups, as a node knows them. */
    public List<LeaderShow.GroupLeader> leaders(int id) {
        return call(id, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups();
    }

    /** Waits for a condition. After a timeout, the failure describes the state of all nodes. */
    public void await(String what, BooleanSupplier condition) {
        await(() -> what, condition);
    }

    /** The same with a description that is computed after the timeout. */
    public void await(Supplier<String> what, BooleanSupplier condition) {
        polling.await(() -> what.get() + diagnostics(), condition);
    }
}
