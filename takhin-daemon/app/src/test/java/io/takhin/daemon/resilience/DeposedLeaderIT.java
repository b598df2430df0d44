package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that was cut off, or paused, while others continued without it reports nothing that is outdated. */
@Tag("long")
class DeposedLeaderIT {

    private static final String TOPIC = "register";
    private static final String CONFIG = "retention.ms";
    private static final Duration BRIEFLY = Duration.ofSeconds(2);
    private static final Executor REQUESTS = Thread::startVirtualThread;

    @TempDir
    Path directory;

    @Test
    void servesNoStaleReadWhenItIsCutOffOrPaused() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 3)) {
            // Given
            cluster.createTopic(TOPIC, 1, 3, Map.of(CONFIG, "1000000000"));

            // When: cut off
            int first = leader(cluster, 1);
            cluster.links().isolate(first);
            changeElsewhere(cluster, first, "2000000000");
            createElsewhere(cluster, first, "second");

            // Then: no answer, for as long as it is alone
            for (int i = 0; i < 2; i++) {
                assertEquals(Told.NOTHING, ask(cluster, first).join());
            }
            cluster.links().heal();
            awaitNewest(cluster, first, new Told("2000000000", List.of(TOPIC, "second")));

            // When: paused, which it notices of itself no sooner than anyone
            int second = leader(cluster, first);
            cluster.signal(second, "STOP");
            changeElsewhere(cluster, second, "3000000000");
            createElsewhere(cluster, second, "third");
            // The requests wait for it when it resumes.
            var waiting = ask(cluster, second);
            cluster.signal(second, "CONT");

            // Then
            var newest = new Told("3000000000", List.of(TOPIC, "second", "third"));
            waiting.join().assertNotStale(newest);
            for (int i = 0; i < 20; i++) {
                ask(cluster, second).join().assertNotStale(newest);
            }
            awaitNewest(cluster, second, newest);
        }
    }

    /**
     * What a node answers; empty if it does not.
     *
     * @param led how many topics the node knows under a leader that it has proof of
     */
    private record Told(Optional<String> config, Optional<List<String>> topics, Optional<Integer> led) {

        static final Told NOTHING = new Told(Optional.empty(), Optional.empty(), Optional.empty());

        Told(String config, List<String> topics) {
            this(Optional.of(config), Optional.of(topics), Optional.of(topics.size()));
        }

        void assertNotStale(Told newest) {
            var expected = new Told(
                    config.flatMap(_ -> newest.config),
                    topics.flatMap(_ -> newest.topics),
                    led.flatMap(_ -> newest.led));
            assertEquals(expected, this, "stale");
        }
    }

    /** Sends the requests to a node concurrently. */
    private static CompletableFuture<Told> ask(ProcessCluster cluster, int node) {
        var config = CompletableFuture.supplyAsync(() -> config(cluster, node), REQUESTS);
        var topics = CompletableFuture.supplyAsync(() -> topics(cluster, node), REQUESTS);
        var led = CompletableFuture.supplyAsync(() -> led(cluster, node), REQUESTS);
        return CompletableFuture.allOf(config, topics, led)
                .thenApply(_ -> new Told(config.join(), topics.join(), led.join()));
    }

    /** Waits until a node answers all requests; none of the answers may be stale. */
    private static void awaitNewest(ProcessCluster cluster, int node, Told newest) {
        cluster.await("all answers of node " + node, () -> {
            var told = ask(cluster, node).join();
            told.assertNotStale(newest);
            return told.equals(newest);
        });
    }

    private static int leader(ProcessCluster cluster, int asked) {
        var found = new int[1];
        cluster.await("a leader of the metadata", () -> {
            var leader = leaderAsTold(cluster, asked);
            leader.ifPresent(id -> found[0] = id);
            return leader.isPresent();
        });
        return found[0];
    }

    private static OptionalInt leaderAsTold(ProcessCluster cluster, int asked) {
        try (var admin = cluster.client(asked)) {
            var leader = admin.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), BRIEFLY)
                    .leader();
            return leader == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(leader));
        } catch (TakhinException e) {
            return OptionalInt.empty();
        }
    }

    /** Changes the topic through a node that is not the given one, once the others have a leader. */
    private static void changeElsewhere(ProcessCluster cluster, int without, String value) {
        int other = without == 1 ? 2 : 1;
        cluster.await("a change without node " + without, () -> {
            try (var admin = cluster.client(other)) {
                admin.call(
                        AdminMethods.TOPIC_ALTER,
                        new TopicAlter.Request(TOPIC, Map.of(CONFIG, value), List.of(), false),
                        Duration.ofSeconds(10));
                return true;
            } catch (TakhinException e) {
                return false;
            }
        });
    }

    private static void createElsewhere(ProcessCluster cluster, int without, String topic) {
        try (var admin = cluster.client(without == 1 ? 2 : 1)) {
            admin.call(
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request(topic, 1, 3, Map.of(), true, false),
                    Duration.ofSeconds(30));
        }
    }

    private static Optional<String> config(ProcessCluster cluster, int node) {
        return ask(
                cluster,
                node,
                admin ->
                        admin
                                .call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC), BRIEFLY)
                                .configs()
                                .stream()
                                .filter(config -> config.name().equals(CONFIG))
                                .map(config -> config.value())
                                .findFirst());
    }

    private static Optional<List<String>> topics(ProcessCluster cluster, int node) {
        return ask(
                cluster,
                node,
                admin -> Optional.of(
                        admin.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), BRIEFLY).topics().stream()
                                .map(TopicSummary::name)
                                .toList()));
    }

    private static Optional<Integer> led(ProcessCluster cluster, int node) {
        return ask(cluster, node, admin -> {
            try (var watch = admin.watch(new WatchRequest(List.of(), true), BRIEFLY)) {
                var state = watch.next(Duration.ofSeconds(10)).cluster();
                return state.leader() == null ? Optional.empty() : Optional.of(state.topics());
            }
        });
    }

    private static <T> Optional<T> ask(
            ProcessCluster cluster, int node, Function<HttpAdminClient, Optional<T>> request) {
        try (var admin = cluster.client(node)) {
            return request.apply(admin);
        } catch (TakhinException e) {
            return Optional.empty();
        }
    }
}
