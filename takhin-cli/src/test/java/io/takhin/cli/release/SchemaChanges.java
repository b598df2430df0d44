package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.RegistryHttp;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** Registers schemas through each node. No id is given twice, and each node knows all ids. */
final class SchemaChanges implements AutoCloseable {

    static final String SUBJECT = "shop-orders-value";

    private final MixedCluster cluster;
    private final String[] authorization;
    private final RegistryHttp http = new RegistryHttp();

    /** The number of each {@link RegistryHttp#schema}, by its id. */
    private final Map<Integer, Integer> numbers = new TreeMap<>();

    SchemaChanges(MixedCluster cluster, String[] authorization) {
        this.cluster = cluster;
        this.authorization = authorization;
    }

    void change() {
        for (int id : MixedCluster.IDS) {
            int number = numbers.size();
            assertNull(numbers.put(register(id, number), number), () -> "an id was given twice by " + cluster);
        }
        for (int id : MixedCluster.IDS) {
            numbers.forEach((schemaId, number) -> {
                var reply = http.send(cluster.registry(id), "GET /schemas/ids/" + schemaId, "", authorization);
                assertEquals(200, reply.status(), () -> "node " + id + " of " + cluster + ": " + reply);
                assertTrue(reply.body().contains(":" + number + "}"), reply::toString);
            });
        }
    }

    /** Like a client, it retries while the node's registry is starting or has no leader. */
    private int register(int id, int number) {
        var reply = new AtomicReference<RegistryHttp.Reply>();
        cluster.nodes().await(() -> "a schema at node " + id + ": " + reply, () -> {
            reply.set(http.register(cluster.registry(id), SUBJECT, number, authorization));
            return reply.get().status() < 500;
        });
        assertEquals(200, reply.get().status(), reply::toString);
        return reply.get().id();
    }

    @Override
    public void close() {
        http.close();
    }
}
