package io.takhin.daemon.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * An id never means two schemas, and an acknowledged id is found on every node: while the writes of three nodes
 * overlap, replies are lost, nodes restart, the log is compacted, and backups are restored, also the same one twice.
 */
class IdHistoriesTest {

    private static final int NODES = 3;
    private static final int STEPS = 300;

    @Test
    void noIdEverMeansTwoSchemas() {
        Seeds.byDefault(1, 40).forEach(seed -> {
            try (var history = new Run(seed)) {
                history.run();
            }
        });
    }

    private static final class Run implements AutoCloseable {
        private final Random random;
        private final MemoryLog log = new MemoryLog();
        private final List<RegistryNode> nodes = new ArrayList<>();
        private final Set<Integer> busy = new HashSet<>();
        private final List<MemoryLog.Backup> backups = new ArrayList<>();

        /** What any client has ever been told. */
        private final Map<Integer, String> meanings = new HashMap<>();

        Run(long seed) {
            random = new Random(seed);
            for (int i = 0; i < NODES; i++) {
                nodes.add(node());
            }
            backups.add(log.backup());
        }

        private RegistryNode node() {
            return new RegistryNode(log, 1 << 30, random.nextLong());
        }

        void run() {
            log.faults(random, () -> {
                if (random.nextInt(3) == 0) {
                    request();
                }
            });
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(60)) {
                    case 0, 1 -> nodes.set(random.nextInt(NODES), node()).close();
                    case 2, 3 -> log.compact();
                    case 4 -> backups.add(log.backup());
                    case 5 -> log.restore(backups.get(random.nextInt(backups.size())));
                    default -> request();
                }
            }
            log.faults(null, () -> {});
            log.compact();
            try (var restarted = node()) {
                var expected = restarted.call("GET /schemas?deleted=true");
                nodes.forEach(node -> assertEquals(expected, node.call("GET /schemas?deleted=true")));
                restarted
                        .json("GET /schemas?deleted=true", "")
                        .forEach(each ->
                                told(each.get("id").asInt(), each.get("schema").asString()));
            }
            assertTrue(meanings.size() > 20, meanings::toString);
        }

        private void request() {
            int index = random.nextInt(NODES);
            if (busy.contains(index)) {
                return;
            }
            busy.add(index);
            var node = nodes.get(index);
            var subject = "/subjects/s" + random.nextInt(5);
            switch (random.nextInt(10)) {
                case 0 -> node.call("DELETE " + subject);
                case 1 -> node.call("DELETE " + subject + "?permanent=true");
                case 2 ->
                    node.call("DELETE " + subject + "/versions/" + (1 + random.nextInt(4)) + "?permanent="
                            + random.nextBoolean());
                default -> register(node, subject);
            }
            busy.remove(index);
        }

        private void register(RegistryNode node, String subject) {
            var schema = "{'type':'int','n':" + random.nextInt(200) + "}";
            var reply = node.json("POST " + subject + "/versions", RegistryNode.body(schema, ""));
            if (!reply.has("id")) {
                assertTrue(List.of(503, 50002).contains(reply.get("error_code").asInt()), reply::toString);
                return;
            }
            int id = reply.get("id").asInt();
            told(id, schema.replace('\'', '"'));
            for (var other : nodes) {
                var found = other.call("GET /schemas/ids/" + id + "/schema");
                // A request that overlapped may have deleted the schema since.
                assertTrue(
                        found.equals(schema)
                                || found.equals("error 503")
                                || (found.equals("error 40403") && isRetired(id)),
                        found);
            }
        }

        private boolean isRetired(int id) {
            return log.records().stream().anyMatch(record -> record.key().contains("retired-" + id + "\""));
        }

        private void told(int id, String schema) {
            assertEquals(meanings.computeIfAbsent(id, _ -> schema), schema, "id " + id);
        }

        @Override
        public void close() {
            nodes.forEach(RegistryNode::close);
        }
    }
}
