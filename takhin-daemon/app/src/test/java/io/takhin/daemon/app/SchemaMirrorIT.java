package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.mirror.MirrorCheck;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.record.RecordWrite;
import io.takhin.daemon.core.metadata.SchemaValidation;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moving in from a cluster whose records have schemas. */
@Tag("long")
class SchemaMirrorIT {

    @TempDir
    private Path directory;

    @AutoClose
    private final RegistryHttp http = new RegistryHttp();

    @Test
    void keepsTheIdsAndHoldsBackAnApplicationUntilItsSchemasAreHere() throws Exception {
        try (var source = ProcessCluster.startSingle(directory.resolve("source"));
                var target = ProcessCluster.startClusterOfOne(directory.resolve("target"), Map.of());
                var there = MirrorRig.admin(source.kafka(1))) {
            // Given
            var here = target.ready().schemaRegistry();
            http.register(source.ready().schemaRegistry(), "other-value", 1);
            int id = http.register(source.ready().schemaRegistry(), "orders-value", 2)
                    .id();
            MirrorRig.createTopic(there, "orders", 1, Map.of(SchemaValidation.VALUE, "decode"));
            source.call(
                    1,
                    AdminMethods.RECORD_WRITE,
                    new RecordWrite.Request(
                            "orders", 0, null, new byte[] {0, 0, 0, 0, (byte) id, 2}, List.of(), false));
            there.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            var from = MirrorRig.plain(source.kafka(1));
            var lacking = "the records of topic orders have schema 2, which the registry here lacks; add _schemas to"
                    + " --topics";

            // Then
            var without = target.call(1, MirrorMethods.CHECK, new MirrorCheck.Request(from, settings("orders")));
            assertTrue(without.blocked().getFirst().problem().startsWith(lacking), without::toString);
            assertEquals(
                    List.of(),
                    target.call(1, MirrorMethods.CHECK, new MirrorCheck.Request(from, settings(".*")))
                            .blocked());

            // When only the records are copied
            var records = new MirrorRig(target);
            records.create(from, "orders");
            records.awaitCopy(source.kafka(1), "orders");
            target.await(
                    "the missing schema is reported",
                    () -> records.sync().toString().contains(lacking));

            // When the schemas follow
            var schemas = new MirrorRig(target, "schemas");
            schemas.create(from, "_schemas");
            schemas.awaitCopy(source.kafka(1), "_schemas");

            // Then
            assertFalse(records.sync().toString().contains("schema 2"));
            assertEquals(
                    RegistryHttp.schema(2),
                    http.send(here, "GET /schemas/ids/" + id + "/schema", "").body());
            assertEquals(id, http.register(here, "orders-value", 2).id());
            assertTrue(http.register(here, "orders-value", 3).body().contains("read-only"));
            schemas.promote(false, "_schemas");
            assertTrue(http.register(here, "orders-value", 3).id() > id);
        }
    }

    private static MirrorSettings settings(String topics) {
        return new MirrorSettings(topics, ".*", 0, false, false, false);
    }
}
