package io.takhin.cli.record.group;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/** The settings and errors of the Kafka clients that a member of a group uses. */
final class KafkaClients {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private KafkaClients() {}

    static Admin admin(ConsumerGroupRequest request) {
        var configs = new HashMap<>(request.security());
        configs.put("bootstrap.servers", request.kafka());
        configs.put("client.id", "takhin");
        // Leaves time to ask another node if one hangs.
        configs.put("request.timeout.ms", 10_000);
        return Admin.create(configs);
    }

    /** Behind a mapped port, an advertised address may lead to another cluster, which must not get the commits. */
    static void requireCluster(ConsumerGroupRequest request) throws InterruptedException {
        var options = new DescribeClusterOptions().timeoutMs((int) CALL_TIMEOUT.toMillis());
        var admin = admin(request);
        try {
            if (!request.clusterId()
                    .equals(admin.describeCluster(options).clusterId().get())) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT,
                                "another cluster answers at the advertised address "
                                        + String.join(",", request.kafka()))
                        .withHint(AdvertisedAddresses.HINT);
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    static Map<String, Object> consumerConfigs(ConsumerGroupRequest request) {
        var configs = new HashMap<>(request.security());
        configs.put("bootstrap.servers", request.kafka());
        configs.put("group.id", request.group());
        configs.put("client.id", "takhin");
        configs.put("enable.auto.commit", false);
        // Even with --from end, because this setting also applies when retention has deleted the committed offset.
        configs.put("auto.offset.reset", "earliest");
        configs.put("isolation.level", request.readCommitted() ? "read_committed" : "read_uncommitted");
        configs.put("allow.auto.create.topics", false);
        // A member learns of added partitions only from its metadata.
        configs.put("metadata.max.age.ms", 10_000);
        configs.put("default.api.timeout.ms", (int) CALL_TIMEOUT.toMillis());
        return configs;
    }

    /**
     * Closes a consumer in a thread that no signal interrupts, so that it commits and leaves its group. Ctrl-C also
     * closes the pipe, so the interrupt can come after the command has begun to end.
     *
     * @param close must have a timeout
     */
    static void leave(Runnable close) {
        try {
            CompletableFuture.runAsync(close, Thread.ofPlatform().daemon().name("takhin-leave")::start)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            var _ = Thread.interrupted();
        }
    }

    /** Omits Kafka's message, which names internal calls. {@code when} is empty or begins with a space. */
    static TakhinException timedOut(ConsumerGroupRequest request, String when, Exception cause) {
        return TakhinException.of(
                        ErrorCode.DEADLINE,
                        "timed out" + when + " waiting for the coordinator of group " + request.group()
                                + " or a leader of " + String.join(", ", request.topics()),
                        cause)
                .withHint("see takhin health; if the cluster is healthy, check that these addresses lead to its nodes: "
                        + String.join(",", request.kafka()));
    }

    static TakhinException translated(KafkaException e, ConsumerGroupRequest request) {
        if (e instanceof TimeoutException) {
            return timedOut(request, "", e);
        }
        var code = e instanceof AuthenticationException
                ? ErrorCode.UNAUTHENTICATED
                : e instanceof AuthorizationException ? ErrorCode.UNAUTHORIZED : ErrorCode.UNREACHABLE;
        return TakhinException.of(
                        code,
                        "consumer group " + request.group() + " at " + String.join(",", request.kafka()) + ": "
                                + e.getMessage(),
                        e)
                .withHint(
                        code == ErrorCode.UNAUTHENTICATED
                                ? "log in again with: takhin login USER"
                                : "see: takhin group describe " + request.group());
    }
}
