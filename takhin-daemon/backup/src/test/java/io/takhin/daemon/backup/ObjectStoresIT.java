package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import uk.org.webcompere.systemstubs.jupiter.SystemStub;
import uk.org.webcompere.systemstubs.jupiter.SystemStubsExtension;
import uk.org.webcompere.systemstubs.properties.SystemProperties;

/** Runs {@link BackupSimulation} against real servers for S3's protocol. Each is skipped unless it is on the PATH. */
@Tag("soak")
@ExtendWith(SystemStubsExtension.class)
class ObjectStoresIT {

    private static final int SEEDS = Integer.getInteger("takhin.seeds", 1);
    private static final int INTERVALS = Integer.getInteger("takhin.intervals", 10);
    private static final String ID = "example-id";
    private static final String SECRET = "example-secret";

    @TempDir
    private Path directory;

    @SystemStub
    private SystemProperties properties;

    private int port;

    @BeforeEach
    void configure() throws IOException {
        properties.set("aws.accessKeyId", ID).set("aws.secretAccessKey", SECRET);
        port = FreePorts.next();
    }

    @Test
    void rclone() throws Exception {
        Files.createDirectories(directory.resolve("data/bucket"));
        run("rclone", "serve", "s3", "--auth-key", ID + "," + SECRET, "--addr", "127.0.0.1:" + port, "data");
    }

    @Test
    void seaweedFs() throws Exception {
        var command =
                new ArrayList<>(List.of("weed", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3"));
        command.addAll(
                List.of("-s3.port=" + port, "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=64", "-volume.max=20"));
        for (var name : List.of(
                "master.port",
                "master.port.grpc",
                "volume.port",
                "volume.port.grpc",
                "filer.port",
                "filer.port.grpc",
                "s3.port.grpc")) {
            command.add("-" + name + "=" + FreePorts.next());
        }
        run(command.toArray(String[]::new));
    }

    private void run(String... command) throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, command[0]))),
                command[0] + " is not installed");
        var builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", ID, "AWS_SECRET_ACCESS_KEY", SECRET));
        var server =
                builder.redirectOutput(directory.resolve("server.log").toFile()).start();
        try {
            await(server);
            for (int seed = 1; seed <= SEEDS; seed++) {
                try (var store = open("seed-" + seed)) {
                    assertTrue(new BackupSimulation(seed, store, SimulatedCluster.Bug.NONE).run(INTERVALS) > 0);
                }
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private ObjectStore open(String prefix) {
        return ObjectStores.open("s3://bucket/" + prefix + "?endpoint=http://127.0.0.1:" + port);
    }

    /** SeaweedFS creates a bucket with its first object. */
    private void await(Process server) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        try (var store = open("ready")) {
            while (true) {
                try {
                    store.put("ready", List.of(ByteBuffer.allocate(1)));
                    return;
                } catch (IOException e) {
                    if (server.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                        throw new AssertionError(Files.readString(directory.resolve("server.log")), e);
                    }
                }
            }
        }
    }
}
