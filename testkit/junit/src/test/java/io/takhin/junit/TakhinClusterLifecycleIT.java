package io.takhin.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;

/** What the extension does with processes and files. A shell script stands for takhin. */
class TakhinClusterLifecycleIT {

    /** Its arguments are {@code serve --id ID --data-dir DIRECTORY}. It notes each start in the file STARTS. */
    private static final String NODE = """
        echo "$$ $5" >>"$STARTS"
        mkdir -p "$5"
        echo $$ >"$5/lock"
        echo "log of node $3, data in ${TAKHIN_NODE_DATA_DIR:-its own directory}" >&2
        """;

    /** The ready line has the node's addresses, as its arguments do. */
    private static final String READY = "echo \"$*\"; exec tail -f /dev/null";

    @TempDir
    private Path directory;

    private record Start(long pid, Path data) {

        /** A process that has ended but was not reaped has no command. */
        boolean isAlive() {
            return ProcessHandle.of(pid).flatMap(node -> node.info().command()).isPresent();
        }

        boolean isGone() {
            return !isAlive() && !Files.exists(data.getParent());
        }
    }

    private static TakhinCluster.Builder builder(Path directory, String script) {
        return TakhinCluster.builder()
                .program(List.of("/bin/sh", "-c", script, "takhin"))
                .environment("STARTS", directory.resolve("starts").toString());
    }

    private List<Start> starts() {
        try {
            return Files.readAllLines(directory.resolve("starts")).stream()
                    .map(line -> line.split(" ", 2))
                    .map(words -> new Start(Long.parseLong(words[0]), Path.of(words[1])))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ExtensionContext context(String id, Throwable... failure) {
        return (ExtensionContext) Proxy.newProxyInstance(
                ExtensionContext.class.getClassLoader(),
                new Class<?>[] {ExtensionContext.class},
                (proxy, method, arguments) -> method.getName().equals("getUniqueId")
                        ? id
                        : Optional.ofNullable(failure.length == 0 ? null : failure[0]));
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** A test that hangs with a paused node, after it has printed the logs. */
    static final class HangingTest {
        public static void main(String[] arguments) throws IOException {
            var cluster = builder(Path.of(arguments[0]), NODE + READY).nodes(3).build();
            cluster.start().pause(2);
            var failure = new AssertionError();
            cluster.afterEach(context("test", failure));
            System.out.println(failure.getSuppressed()[0].getMessage().replace('\n', ' '));
            System.in.read();
        }
    }

    @Test
    void leavesNothingBehindAJvmThatIsKilledAndIgnoresItsVariables() throws Exception {
        // Given
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                HangingTest.class.getName(),
                directory.toString());
        builder.environment().put("TAKHIN_NODE_DATA_DIR", "/var/lib/takhin");
        var jvm = builder.redirectErrorStream(true).start();
        try {
            var logs = jvm.inputReader(StandardCharsets.UTF_8).readLine();
            assertTrue(logs.contains("--- node 2, paused log of node 2, data in its own directory"), logs);
            assertEquals(3, starts().stream().filter(Start::isAlive).count());
        } finally {
            // When
            jvm.destroyForcibly();
        }

        // Then
        await(() -> starts().stream().allMatch(Start::isGone));
    }

    @Test
    void letsTheOptionsOfATestOverrideThoseForAQuickStart() throws IOException {
        // Given
        var builder = builder(directory, NODE + "echo \"$TAKHIN_JAVA_OPTS\" >\"$STARTS.options\"; " + READY);

        // When
        builder.environment("TAKHIN_JAVA_OPTS", "-Xmx1g").build().start().close();

        // Then
        assertEquals("-XX:TieredStopAtLevel=1 -Xmx1g\n", Files.readString(directory.resolve("starts.options")));
    }

    @Test
    void servesAllTestsOfAClassAndItsNestedClassesWithAllNodes() {
        // Given
        var cluster = builder(directory, NODE + READY).nodes(3).build();
        cluster.beforeAll(context("class"));
        cluster.beforeAll(context("nested"));
        cluster.beforeEach(context("first"));
        cluster.kill(1);
        cluster.pause(2);
        cluster.afterEach(context("first"));
        cluster.afterAll(context("nested"));

        // When
        var failure = new AssertionError();
        cluster.beforeEach(context("second"));
        cluster.afterEach(context("second", failure));
        cluster.afterAll(context("class"));

        // Then
        var logs = failure.getSuppressed()[0].getMessage();
        assertEquals(3, logs.lines().filter(line -> line.endsWith(", running")).count(), logs);
        assertEquals(4, starts().size());
        assertTrue(starts().stream().allMatch(Start::isGone));
    }

    @Test
    void givesEachTestANewClusterInAnInstanceField() {
        // Given
        var cluster = builder(directory, NODE + READY).build();

        // When
        for (var test : List.of("first", "second")) {
            cluster.beforeEach(context(test));
            cluster.afterEach(context(test));
        }

        // Then
        assertNotEquals(starts().get(0).data, starts().get(1).data);
        assertTrue(starts().stream().allMatch(Start::isGone));
    }

    @Test
    void failsATestDuringWhichANodeExits() {
        // Given
        var cluster = builder(directory, NODE + READY).build();
        cluster.beforeEach(context("test"));
        var node = ProcessHandle.of(starts().get(0).pid).orElseThrow();
        node.destroyForcibly();
        node.onExit().join();

        // When
        var failure = assertThrows(IllegalStateException.class, () -> cluster.afterEach(context("test")));

        // Then
        assertTrue(
                failure.getMessage().startsWith("node 1 has exited by itself\n--- node 1, exit code 137\nlog of"),
                failure.getMessage());
        assertTrue(starts().get(0).isGone());
    }

    @Test
    void doesNotHideAnExitByAKillOrARestart() {
        for (var action : List.<ObjIntConsumer<TakhinCluster>>of(TakhinCluster::kill, TakhinCluster::restart)) {
            // Given
            try (var cluster = builder(directory, NODE + READY).build().start()) {
                var node =
                        ProcessHandle.of(starts().get(starts().size() - 1).pid).orElseThrow();
                node.destroyForcibly();
                node.onExit().join();

                // When
                var failure = assertThrows(IllegalStateException.class, () -> action.accept(cluster, 1));

                // Then
                assertTrue(failure.getMessage().startsWith("node 1 has exited by itself"), failure.getMessage());
            }
        }
    }

    @Test
    void takesNoOtherOutputForTheReadyLine() {
        // The JVM prints its warnings to standard output.
        var script = NODE + "echo '[warning][os] a warning'; exec tail -f /dev/null";
        assertStartFails(builder(directory, script).timeout(Duration.ofMillis(500)), "waiting for node 1 to be ready");
    }

    @Test
    void showsALogThatIsNotUtf8() {
        assertStartFails(builder(directory, NODE + "printf '\\303' >&2; exit 2"), "exit code 2\nlog of node 1");
    }

    @Test
    void explainsAStartThatFails() {
        assertStartFails(builder(directory, NODE + "exit 2"), "--- node 1, exit code 2\nlog of node 1");
        assertStartFails(
                builder(directory, "exec tail -f /dev/null").timeout(Duration.ofMillis(100)),
                "timed out after 100 ms waiting for node 1 to be ready");
        assertStartFails(builder(directory, "sh -c '" + NODE + READY + "' takhin \"$@\"; exit"), "use exec");
        assertStartFails(TakhinCluster.builder().program(List.of("no-takhin")), "the program no-takhin was not found");
        assertFalse(starts().isEmpty());
        await(() -> starts().stream().allMatch(Start::isGone));
    }

    private static void assertStartFails(TakhinCluster.Builder builder, String expected) {
        var message = assertThrows(IllegalStateException.class, builder.build()::start)
                .getMessage();
        assertTrue(message.contains(expected), message);
    }
}
